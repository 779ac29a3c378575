using System.Text.RegularExpressions;
using Swarm.Agent.Configuration;
using Swarm.Agent.Platform;
using Swarm.Agent.Programs;
using Swarm.Plugins;

namespace Swarm.Agent.Execution.Environments;

/// <summary>Finds and runs the programs that provide environments: conda, a module system and skopeo.</summary>
internal static partial class EnvironmentTools
{
    /// <summary>The shell that loads modules and activates conda environments.</summary>
    internal const string Bash = "/bin/bash";

    /// <summary>Why work that must be isolated gets no conda environment.</summary>
    internal const string CondaEscapes =
        "installing a conda package runs its code outside the sandbox; use a container or modules";

    private const string Profiles = "/etc/profile.d";
    private const string ModulesHome = "MODULESHOME";
    private const int MaxLines = 10;
    private const int MaxLineLength = 200;

    private static readonly string[] s_network =
    [
        "http_proxy", "https_proxy", "no_proxy", "HTTP_PROXY", "HTTPS_PROXY", "NO_PROXY", "SSL_CERT_FILE",
        "SSL_CERT_DIR", "REQUESTS_CA_BUNDLE", "CURL_CA_BUNDLE", "CONDARC", "MAMBARC", "CONDA_SSL_VERIFY",
        "MAMBA_SSL_VERIFY",
    ];

    /// <summary>The names of the agent's variables that only these tools use.</summary>
    internal static IEnumerable<string> Settings => [ModulesHome, .. s_network];

    /// <summary>The variables of a tool that downloads.</summary>
    internal static Dictionary<string, string> NetworkVariables(ExecutionOptions options) =>
        RunEnvironment.ForHelpers(options, s_network);

    /// <summary>The path of micromamba, mamba or conda; null if there is none.</summary>
    /// <remarks>In an interactive shell they are functions, and only the variables name the programs.</remarks>
    internal static string? FindConda(ExecutionOptions options) => options.Conda.Program is { Length: > 0 } named
        ? Find(named, options)
        : Find("micromamba", options) ?? Find(Environment.GetEnvironmentVariable("MAMBA_EXE"), options)
            ?? Find("mamba", options) ?? Find("conda", options)
            ?? Find(Environment.GetEnvironmentVariable("CONDA_EXE"), options);

    /// <summary>The folder of the module system; null if only the system's profile can know it.</summary>
    internal static string? ModulesHomeOf(ExecutionOptions options) =>
        options.Modules.Home ?? Environment.GetEnvironmentVariable(ModulesHome);

    /// <summary>The shell file that defines the command <c>module</c>; null if there is none.</summary>
    internal static string? FindModuleSetup(ExecutionOptions options)
    {
        if (ModulesHomeOf(options) is { Length: > 0 } home)
        {
            string setup = Path.Combine(home, "init", "bash");
            return File.Exists(setup) ? setup : null;
        }

        return Directory.Exists(Profiles) && Directory.EnumerateFiles(Profiles, "*.sh").Any(SetsUpModules)
            ? "/etc/profile" : null;
    }

    /// <summary>Whether a script of the system's profile sets up a module system that is installed.</summary>
    /// <remarks>Such a script outlives its package. Running it would slow each start of an agent.</remarks>
    internal static bool SetsUpModules(string script)
    {
        if (!ModuleScript().IsMatch(Path.GetFileName(script)))
        {
            return false;
        }

        try
        {
            MatchCollection folders = InitFolder().Matches(File.ReadAllText(script));
            return folders.Count == 0 || folders.Any(folder => Directory.Exists(folder.Value));
        }
        catch (Exception unreadable) when (unreadable is IOException or UnauthorizedAccessException)
        {
            return false;
        }
    }

    /// <summary>The path of skopeo; null if there is none.</summary>
    internal static string? FindSkopeo(ExecutionOptions options) => Find("skopeo", options);

    /// <summary>Why the agent cannot build conda environments; null if it can.</summary>
    internal static string? GetCondaProblem(ExecutionOptions options)
    {
        if (options.Sandbox == SandboxUse.Always)
        {
            return $"this agent has execution.sandbox: always, and {CondaEscapes}";
        }

        return FindConda(options) is null
            ? "there is neither micromamba nor conda on PATH; install one, or set execution.conda.program" : null;
    }

    /// <summary>Why the agent cannot load modules; null if it can.</summary>
    internal static string? GetModulesProblem(ExecutionOptions options) => FindModuleSetup(options) is null
        ? "there is neither Lmod nor Environment Modules; install one, or set execution.modules.home" : null;

    /// <summary>Why the agent cannot pull images; null if it can.</summary>
    internal static string? GetRegistryProblem(ExecutionOptions options) => FindSkopeo(options) is null
        ? "there is no skopeo on PATH; install it (Debian: apt-get install skopeo)" : null;

    /// <summary>Throws unless a tool has succeeded.</summary>
    /// <param name="result">How the tool ended.</param>
    /// <param name="what">What has failed, with the remedy. The tool's output follows it.</param>
    /// <param name="outage">The outage that its output shows, if any.</param>
    /// <param name="cause">The cause of a failure, if it has one of its own.</param>
    /// <exception cref="SwarmException">The tool has failed.</exception>
    internal static void Require(
        ProcessResult result, string what, Outage? outage = null, StatusCause cause = StatusCause.None)
    {
        if (result is { End: ProcessEnd.Exited, ExitCode: 0 })
        {
            return;
        }

        string said = result.End == ProcessEnd.TimedOut ? "it took too long"
            : result.ErrorTail.Trim().Length > 0 ? result.ErrorTail : result.OutputTail;
        string[] lines = DataRef.Redact(said)
            .Split('\n', StringSplitOptions.RemoveEmptyEntries | StringSplitOptions.TrimEntries);
        lines = lines.Length <= MaxLines ? lines : [.. lines[..(MaxLines / 2)], "…", .. lines[^(MaxLines / 2)..]];
        throw new SwarmException(
            DiskFailure.IsMentionedIn(said) ? ErrorCode.DiskFull : ErrorCode.PluginRefused,
            string.Join('\n', [what, .. lines.Select(line => Printable.Of(line, MaxLineLength))]))
        {
            Outage = outage,
            Facts = StatusFacts.Of(cause),
        };
    }

    private static string? Find(string? program, ExecutionOptions options)
    {
        ProcessSpec tool = new()
        {
            FileName = program ?? "",
            WorkingDirectory = "/",
            Environment = RunEnvironment.Read(options, []),
        };
        return ProgramFinder.Find(tool) is { } path && File.Exists(path) ? path : null;
    }

    [GeneratedRegex("lmod|module", RegexOptions.IgnoreCase | RegexOptions.CultureInvariant)]
    private static partial Regex ModuleScript();

    // An absolute path without variables.
    [GeneratedRegex(@"(?<=[\s""'=])/[\w./-]+/init(?=/)")]
    private static partial Regex InitFolder();
}
