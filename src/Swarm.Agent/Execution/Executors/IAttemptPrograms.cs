using Swarm.Agent.Storage.Workspaces;
using Swarm.Core.Messages;
using Swarm.Plugins;

namespace Swarm.Agent.Execution.Executors;

/// <summary>Starts the programs that a plugin asks for in one attempt. Disposal ends those that remain.</summary>
internal interface IAttemptPrograms : IProcessRunner, IAsyncDisposable
{
    /// <summary>The total usage of the programs that have exited.</summary>
    ProgramUsage Usage { get; }

    /// <summary>How long they are known to have been suspended, which is no run time.</summary>
    TimeSpan Suspended => TimeSpan.Zero;

    /// <summary>Whether the time limit has elapsed, but they may not have run for all of it.</summary>
    bool IsInOvertime => false;

    /// <inheritdoc cref="ProcessResult.Answer"/>
    byte[]? Answer => null;

    /// <summary>The file for standard input; null for none.</summary>
    string? StandardInputPath { get; }

    /// <summary>Whether the programs run in a sandbox, without access to other hosts.</summary>
    bool IsSandboxed => false;

    /// <summary>The variables that show their GPUs. Batch systems and workers assign theirs themselves.</summary>
    IEnumerable<KeyValuePair<string, string>> GpuVariables => [];

    /// <summary>What the programs had used when a cancellation ended the attempt.</summary>
    ProgramUsage UsageUntil(OperationCanceledException cancellation) => Usage;

    /// <summary>The activity as the plugin gets it.</summary>
    ActivitySpec SpecOf(RunOrder order) => order.Spec;

    /// <summary>The files that the programs write their standard output and standard error to.</summary>
    (string Output, string Error) LogsOf(Workspace workspace) => (workspace.OutputLog, workspace.ErrorLog);

    /// <summary>
    /// Prepares the GPUs and the sandbox or container. The image is one of the <paramref name="inputs"/>.
    /// </summary>
    /// <returns>The reason why the programs cannot run here; null if they can.</returns>
    ValueTask<PluginOutcome?> EncloseAsync(IReadOnlyList<StagedInput> inputs, CancellationToken cancellationToken);

    /// <summary>
    /// The sandbox or container wrapper for externally started programs (null for none), and their environment.
    /// </summary>
    (Enclosure? Enclosure, IReadOnlyDictionary<string, string> Environment) EncloseExternal(
        IReadOnlyDictionary<string, string> environment) => (null, environment);

    /// <summary>Adds to an outcome what the plugin cannot know about the programs.</summary>
    PluginOutcome Explain(PluginOutcome outcome);

    /// <summary>Warns of background processes that were killed, and removes their mark from the outputs.</summary>
    string TakeWarning();
}
