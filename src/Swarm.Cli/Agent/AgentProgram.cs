using System.Runtime.InteropServices;
using Swarm.Agent.Configuration;
using Swarm.Agent.Hosting;
using Swarm.Plugins;
using Swarm.Sdk;

namespace Swarm.Cli.Agent;

/// <summary>Starts an agent's command line again, with the release that is installed now.</summary>
/// <param name="arguments">The arguments of its start.</param>
internal sealed class AgentProgram(IReadOnlyList<string> arguments) : IAgentProgram
{
    public IReadOnlyList<string> Command { get; } = SelfExecutable.CommandPrefix();

    public bool IsTerminated => StopSignal == PosixSignal.SIGTERM;

    /// <summary>The first signal that has told this process to stop; null for none.</summary>
    internal static PosixSignal? StopSignal { get; set; }

    private string[] CommandLine => [.. InstalledCommand(), .. arguments];

    public async Task<string?> GetRestartErrorAsync(AgentOptions running, CancellationToken cancellationToken)
    {
        string[] words = CommandLine;
        ProcessSpec check = new()
        {
            FileName = words[0],
            Arguments = [.. words[1..], RestartCheck.Flag, RestartCheck.Describe(running)],
            WorkingDirectory = "",
            Environment = new Dictionary<string, string>(),
            TimeLimit = TimeSpan.FromMinutes(2),
        };
        ProcessResult result = await new HostProcessRunner().RunAsync(check, cancellationToken);
        return result is { End: ProcessEnd.Exited, ExitCode: 0 } ? null
            : result.ErrorTail.Trim() is [_, ..] error ? string.Join(' ', error.Split('\n').Select(WithoutName))
            : $"'{words[0]}' exited with code {result.ExitCode}; install Swarm again";

        static string WithoutName(string line) => line.Split(": ", 2) is ["swarm", var rest] ? rest : line;
    }

    public Exception Replace()
    {
        string[] words = CommandLine;
        return new HostConfigurationException(
            $"'{words[0]}' cannot be started: {Handover.To(words[0], words)}. Install Swarm, and start the agent.");
    }

    /// <summary>This program's command line in a form that outlasts upgrades.</summary>
    internal static IReadOnlyList<string> InstalledCommand() =>
        [.. SelfExecutable.CommandPrefix().Select((word, i) => i == 0 ? InstalledAs(word) : word)];

    /// <summary>Each build has a folder of its own, and a link names the one to use.</summary>
    internal static string InstalledAs(string program)
    {
        const string InTarball = "/lib/swarm/swarm";
        if (program.EndsWith(InTarball, StringComparison.Ordinal))
        {
            string command = $"{program[..^InTarball.Length]}/bin/swarm";
            return new FileInfo(command).LinkTarget is null ? program : command;
        }

        return Path.GetDirectoryName(Path.GetDirectoryName(program)) is { } builds
            && File.Exists(Path.Combine(builds, ".installed-by-install-sh"))
                ? Path.Combine(builds, "current", Path.GetFileName(program)) : program;
    }
}
