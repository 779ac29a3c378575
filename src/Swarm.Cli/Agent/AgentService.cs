using System.CommandLine;
using System.Net;
using System.Text;
using Swarm.Agent.Configuration;
using Swarm.Agent.Platform;
using Swarm.Plugins;

namespace Swarm.Cli.Agent;

/// <summary>An agent's systemd service: the system's for root, and otherwise the user's.</summary>
internal sealed class AgentService(string name, CommandContext context)
{
    private const string NeedrestartFile = "/etc/needrestart/conf.d/swarm-agent.conf";

    private static readonly TimeSpan s_timeout = TimeSpan.FromMinutes(16);

    internal bool IsInstalled => File.Exists(EnvironmentFile) && File.Exists(UnitFile);

    internal string LogCommand => $"journalctl --{(IsSystem ? "" : "user-")}unit {Unit}";

    /// <summary>The file of its variables. They may be secret, and every user can read those of a unit.</summary>
    internal string EnvironmentFile =>
        Path.GetFullPath(Path.Combine(context.Locator.StateFolderOf(name), "service.env"));

    private static bool IsSystem => Environment.IsPrivilegedProcess;

    private static string[] Systemctl => IsSystem ? ["systemctl"] : ["systemctl", "--user"];

    private string Unit => $"swarm-agent-{name}.service";

    private string UnitFile => IsSystem ? $"/etc/systemd/system/{Unit}" : Path.Combine(
        context.Variable("XDG_CONFIG_HOME") is { Length: > 0 } folder ? folder : $"{context.Variable("HOME")}/.config",
        "systemd/user",
        Unit);

    internal static Option<bool> CreateOption() => new("--service")
    {
        Description = "Run it as a systemd service that starts at boot: your own, or the system's for root",
    };

    /// <summary>Checks that systemd answers, and lets this user's services run without a login.</summary>
    /// <exception cref="HostConfigurationException">It cannot run a service for this account.</exception>
    internal static async Task PrepareAsync(CancellationToken cancellationToken)
    {
        await RunAsync(
            [.. Systemctl, "show-environment"],
            "A service needs systemd, and a login of your own, not su or sudo. Omit --service to do without.",
            cancellationToken);
        if (!IsSystem && !LoginSession.Lingers)
        {
            await RunAsync(
                ["loginctl", "--no-ask-password", "enable-linger"],
                $"The service would end at your logout. Have root run 'loginctl enable-linger {Environment.UserName}', "
                + "or omit --service.",
                cancellationToken);
        }
    }

    /// <summary>Remembers the settings, and writes and enables the unit.</summary>
    internal async Task InstallAsync(AgentCommandLine commandLine, CancellationToken cancellationToken)
    {
        ResolvedAgentConfig config = ResolvedAgentConfig.Resolve(commandLine, context);
        config = ResolvedAgentConfig.Resolve(
            RememberedSettings.WithFixedSocket(commandLine, config, context.Locator), context);
        await RememberedSettings.SaveAsync(config, context.Locator);
        AgentOptions options = AgentHost.OptionsOf(config.Settings.Configuration);
        byte[] variables = Encoding.UTF8.GetBytes(
            ServiceEnvironment.Write(ServiceEnvironment.Select(ResolvedAgentConfig.Variables(), options)));
        await DurableFile.ReplaceAsync(EnvironmentFile, file => file.WriteAsync(variables, cancellationToken).AsTask());

        // Every host that shares the unit's folder would start it.
        string? host = FileSystemKind.Of(Path.GetDirectoryName(UnitFile)!).MayBeShared ? Dns.GetHostName() : null;
        string text =
            ServiceUnit.TextOf(name, AgentProgram.InstalledCommand(), EnvironmentFile, options.Grace, IsSystem, host);
        await WriteAsync(UnitFile, text, cancellationToken);
        if (IsSystem)
        {
            // Also without needrestart, which may be installed later. It restarts no service of a user.
            await WriteAsync(NeedrestartFile, $"{ServiceUnit.NeedrestartExemption}\n", cancellationToken);
        }

        await RunAsync(
            [.. Systemctl, "enable", UnitFile],
            $"To do without a service, delete '{UnitFile}' and run 'swarm agent start --detach'.",
            cancellationToken);
    }

    /// <summary>Starts the unit, and returns once the agent listens.</summary>
    /// <exception cref="HostConfigurationException">It has failed.</exception>
    internal Task StartAsync(CancellationToken cancellationToken) =>
        RunAsync([.. Systemctl, "start", Unit], $"'{LogCommand}' shows the agent's log.", cancellationToken);

    private static Task WriteAsync(string file, string text, CancellationToken cancellationToken)
    {
        Directory.CreateDirectory(Path.GetDirectoryName(file)!);
        return File.WriteAllTextAsync(file, text, cancellationToken);
    }

    private static async Task RunAsync(string[] words, string remedy, CancellationToken cancellationToken)
    {
        ProcessSpec process = new()
        {
            FileName = words[0],
            Arguments = words[1..],
            WorkingDirectory = "/",
            Environment = new Dictionary<string, string>(),
            TimeLimit = s_timeout,
        };
        ProcessResult result = await new HostProcessRunner().RunAsync(process, cancellationToken);
        if (result is not { End: ProcessEnd.Exited, ExitCode: 0 })
        {
            throw new HostConfigurationException(
                $"'{string.Join(' ', words)}' failed: {result.ErrorTail.Trim().Split('\n')[0].TrimEnd('.')}. {remedy}");
        }
    }
}
