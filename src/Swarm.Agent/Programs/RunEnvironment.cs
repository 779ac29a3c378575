using System.Collections;
using System.Collections.ObjectModel;
using System.Globalization;
using Swarm.Agent.Configuration;
using Swarm.Agent.Platform;
using Swarm.Agent.Storage.Workspaces;
using Swarm.Core.Messages;
using Swarm.Plugins.Python;

namespace Swarm.Agent.Programs;

/// <summary>
/// Builds a program's environment from the agent's passed variables, Swarm's own, and the activity's, in that order.
/// </summary>
internal sealed class RunEnvironment
{
    /// <summary>The attempt's working directory. The leftover sweep identifies stray processes by it.</summary>
    internal const string WorkingDirVariable = "SWARM_WORKINGDIR";

    /// <summary>Marks a process of an external job, which must outlive the agent. The sweep skips it.</summary>
    internal const string JobVariable = "SWARM_JOB";

    /// <summary>The folder for temporary files, which is valid only on its own host.</summary>
    internal const string TemporaryVariable = "TMPDIR";

    /// <summary>The <c>LANG</c> of programs. A host's own would change how they sort and read numbers.</summary>
    internal const string Locale = "C.UTF-8";

    /// <summary>Keeps conda's Python from preferring the packages in <c>~/.local</c> to its own.</summary>
    internal const string NoUserSiteVariable = "PYTHONNOUSERSITE";

    /// <summary>Where to find modules, and the site's defaults. The agent's own are not passed on.</summary>
    internal static readonly string[] ModuleSettings =
    [
        "MODULEPATH", "MODULEPATH_ROOT", "MODULERCFILE", "LMOD_RC", "LMOD_MODULERCFILE", "LMOD_PACKAGE_PATH",
        "LMOD_SYSTEM_DEFAULT_MODULES",
    ];

    // Centres name a user's folders by these. A batch command passes them on to its job.
    private static readonly string[] s_siteFolders =
        ["SCRATCH", "PSCRATCH", "WORK", "PROJECT", "STORE", "ARCHIVE", "CFS", "MEMBERWORK", "PROJWORK", "WORLDWORK"];

    // Where conda and mamba are, and where they look for an environment's name.
    private static readonly string[] s_condaSettings =
        ["CONDA_EXE", "MAMBA_EXE", "CONDA_ENVS_PATH", "CONDA_ENVS_DIRS", "MAMBA_ROOT_PREFIX", "CONDARC", "MAMBARC"];

    private static readonly string[] s_allowed = ["PATH", "HOME", "USER", "TZ", TemporaryVariable];

    // These tell batch commands the cluster, and the site's default account and queue. Variables that change what a
    // command prints or waits for, such as SBATCH_WAIT and SQUEUE_STATES, are left out on purpose.
    private static readonly string[] s_clusters =
    [
        "SLURM_CONF", "LSF_ENVDIR", "LSF_BINDIR", "LSF_LIBDIR", "LSF_SERVERDIR", "PBS_CONF_FILE", "PBS_SERVER",
        "FLUX_URI", "LD_LIBRARY_PATH", "SLURM_CONF_SERVER", "SBATCH_ACCOUNT", "SBATCH_PARTITION", "SBATCH_QOS",
        "SBATCH_RESERVATION", "SBATCH_CONSTRAINT", "SBATCH_WCKEY", "LSB_DEFAULTPROJECT", "LSB_DEFAULTQUEUE",
        "LSB_DEFAULT_USERGROUP", "PBS_DEFAULT", "CONDOR_CONFIG", "_CONDOR_SCHEDD_HOST", "_condor_SCHEDD_HOST",
        "_CONDOR_CREDD_HOST", "_condor_CREDD_HOST",
    ];

    private readonly Dictionary<string, string> _passed;
    private readonly Dictionary<string, string> _forTools;
    private readonly Dictionary<string, string> _forConda;
    private readonly KeyValuePair<string, string>[] _passedLocale;
    private readonly AgentId _agent;

    /// <summary>Captures the agent's environment once.</summary>
    internal RunEnvironment(ExecutionOptions options, AgentId agent)
    {
        _agent = agent;
        _passed = Read(options, []);
        _passedLocale =
        [
            .. _passed.Where(one =>
                one is { Key: "LANG", Value: not Locale } || one.Key.StartsWith("LC_", StringComparison.Ordinal)),
        ];
        _forTools = SelectForTools(Environment.GetEnvironmentVariables(), options);
        _forConda = Read(options, s_condaSettings);
        _forConda.TryAdd(NoUserSiteVariable, "1");
        if (options.Conda.Program is { Length: > 0 } conda)
        {
            _forConda[PythonEnvironment.CondaVariable] = conda;
        }
    }

    /// <summary>An environment that has none of this host's variables.</summary>
    internal RunEnvironment(AgentId agent)
    {
        _agent = agent;
        _passed = _forTools = _forConda = new(StringComparer.Ordinal) { ["LANG"] = Locale };
        _passedLocale = [];
    }

    /// <summary>The names of the site's variables that a batch job inherits.</summary>
    internal static IEnumerable<string> JobNames => [.. s_clusters, .. s_siteFolders, .. ModuleSettings];

    /// <summary>The names of all variables that some program, batch job or tool gets from the agent.</summary>
    internal static IEnumerable<string> AllNames(ExecutionOptions options) =>
        [.. PassedNames(options), .. JobNames, .. s_condaSettings];

    /// <summary>The variables that this process passes to programs.</summary>
    internal static Dictionary<string, string> Read(ExecutionOptions options, IEnumerable<string> more) =>
        Select(Environment.GetEnvironmentVariables(), options, more);

    /// <summary>The names of the host's variables that every program gets, if they are set.</summary>
    internal static IEnumerable<string> PassedNames(ExecutionOptions options) =>
        s_allowed.Concat(options.PassEnvironment);

    /// <summary>Which of an agent's variables the commands of batch systems and other tools get.</summary>
    internal static Dictionary<string, string> SelectForTools(IDictionary variables, ExecutionOptions options) =>
        WithAbsolutePath(Select(variables, options, JobNames));

    /// <summary>The variables of a helper program, which must not find its tools in its working directory.</summary>
    internal static Dictionary<string, string> ForHelpers(ExecutionOptions options, IEnumerable<string> more) =>
        WithAbsolutePath(Read(options, more));

    private static Dictionary<string, string> WithAbsolutePath(Dictionary<string, string> variables)
    {
        if (variables.Remove("PATH", out string? path) && HostProgram.FoldersOf(path) is [_, ..] folders)
        {
            variables["PATH"] = string.Join(':', folders);
        }

        return variables;
    }

    private static Dictionary<string, string> Select(
        IDictionary variables, ExecutionOptions options, IEnumerable<string> more)
    {
        Dictionary<string, string> passed = new(StringComparer.Ordinal) { ["LANG"] = Locale };
        HashSet<string> allowed = new(PassedNames(options).Concat(more), StringComparer.Ordinal);
        foreach (DictionaryEntry entry in variables)
        {
            string name = (string)entry.Key;
            if (allowed.Contains(name))
            {
                passed[name] = (string?)entry.Value ?? "";
            }
        }

        return passed;
    }

    /// <summary>The environment of programs that plugins start outside attempts.</summary>
    internal IReadOnlyDictionary<string, string> ForTools => _forTools;

    /// <summary>Makes a locale that the operator passes the activity's own, so that it counts for reuse.</summary>
    internal RunOrder WithPassedLocale(RunOrder order)
    {
        if (_passedLocale.Length == 0 || order.Spec.Plugin == Expansion.Plugin)
        {
            return order;
        }

        Dictionary<string, string> variables = new(order.Spec.Environment.UnionBy(_passedLocale, one => one.Key));
        return order with { Adjusted = order.Spec with { Environment = variables } };
    }

    /// <summary>The variables of one attempt.</summary>
    /// <param name="workspace">The attempt's workspace.</param>
    /// <param name="threadCount">How many threads a program should start.</param>
    /// <param name="gpuVariables">The variables that show its GPUs.</param>
    /// <param name="software">The variables of its modules and conda environment; null for none.</param>
    internal IReadOnlyDictionary<string, string> Of(
        Workspace workspace,
        int threadCount,
        IEnumerable<KeyValuePair<string, string>> gpuVariables,
        IReadOnlyDictionary<string, string>? software = null)
    {
        ActivitySpec spec = workspace.Order.Spec;
        bool usesHostConda = spec.Options.ContainsKey("conda") && !EnvironmentOptions.HasContainer(spec);
        Dictionary<string, string> variables = new(usesHostConda ? _forConda : _passed, StringComparer.Ordinal)
        {
            ["SWARM_CAMPAIGN"] = workspace.Order.Activity.Campaign.Text,
            ["SWARM_ACTIVITY"] = spec.Name,
            ["SWARM_ATTEMPT"] = workspace.Order.Attempt.ToString(),
            ["SWARM_AGENT"] = _agent.Text,
            ["SWARM_AGENTDIR"] = workspace.AgentDir,
            [WorkingDirVariable] = workspace.WorkingDir,
            ["SWARM_OUTPUTDIR"] = workspace.OutputDir,
            ["SWARM_CORES"] = Math.Max(1, spec.Resources.MilliCores / 1000).ToString(),
        };
        if (spec.Resources.MemoryBytes > 0)
        {
            variables["SWARM_MEMORY_BYTES"] = spec.Resources.MemoryBytes.ToString(CultureInfo.InvariantCulture);
            variables["SWARM_MEMORY_MIB"] = (spec.Resources.MemoryBytes >> 20).ToString(CultureInfo.InvariantCulture);
        }

        if (spec.Steers is not null)
        {
            variables[ProgramActivity.SocketVariable] = Path.Combine(workspace.Root, ProgramActivity.Socket);
        }

        foreach ((string name, string value) in spec.Environment)
        {
            variables[name] = value;
        }

        // The libraries' own variables override OMP_NUM_THREADS, so an explicit OMP_NUM_THREADS replaces them all.
        if (spec.Resources != Resources.OneCore && spec.Resources.MilliCores > 0
            && !variables.ContainsKey(ThreadVariables.OpenMp))
        {
            string threads = threadCount.ToString(CultureInfo.InvariantCulture);
            foreach (string name in ThreadVariables.All)
            {
                variables.TryAdd(name, threads);
            }
        }

        // One of these restricts another, so an explicit one replaces them all.
        if (!GpuPool.Variables.Any(variables.ContainsKey))
        {
            foreach ((string name, string value) in gpuVariables)
            {
                variables.TryAdd(name, value);
            }
        }

        foreach ((string name, string value) in software ?? ReadOnlyDictionary<string, string>.Empty)
        {
            string passed = _passed.GetValueOrDefault(name, "");
            if (!spec.Environment.TryGetValue(name, out string? own))
            {
                // What Swarm sets for the attempt's resources stays.
                variables[name] = _passed.ContainsKey(name) ? value : variables.GetValueOrDefault(name, value);
            }
            else if (name == "PATH" && CampaignPaths.Of(workspace.Order) is not null)
            {
                // The activation began with that PATH.
                variables[name] = value;
            }
            else if (name.EndsWith("PATH", StringComparison.Ordinal))
            {
                variables[name] = string.Join(':', value.Split(':').Except(passed.Split(':')).Append(own));
            }
        }

        return variables;
    }
}
