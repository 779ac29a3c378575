using Swarm.Model;

namespace Swarm.Plugins;

/// <summary>Runs activities of one kind. Built-in and third-party plugins implement this same interface.</summary>
public interface IActivityPlugin
{
    /// <summary>
    /// The lower-case name by which activities select the plugin, as in <see cref="ActivitySpec.Plugin"/>.
    /// </summary>
    string Name { get; }

    /// <summary>A one-line description.</summary>
    string Description { get; }

    /// <summary>
    /// Whether attempts first wait in an external queue, as batch jobs do. An attempt then counts as running, and its
    /// time limit starts, at the first progress report that is not <see cref="ActivityProgress.IsWaiting"/>.
    /// </summary>
    bool WaitsElsewhere => false;

    /// <summary>
    /// Whether the plugin wraps the programs that it runs elsewhere in <see cref="ActivityContext.Enclosure"/>. A
    /// plugin that waits elsewhere and does not cannot run activities that request a sandbox or container.
    /// </summary>
    bool EnclosesElsewhere => false;

    /// <summary>
    /// Whether an attempt's programs communicate with each other over the network. Only then can they do so in a
    /// sandbox, which costs one extra process per attempt.
    /// </summary>
    bool ProgramsTalk => false;

    /// <summary>Initializes the plugin. Called once, before any other method.</summary>
    void Begin(PluginSite site)
    {
    }

    /// <summary>Checks whether the plugin works on this machine.</summary>
    ValueTask<PluginReport> ReportAsync(CancellationToken cancellationToken);

    /// <summary>
    /// Validates an activity for this agent: one sentence for each problem, or empty if it is acceptable.
    /// </summary>
    IReadOnlyList<string> Check(ActivitySpec activity);

    /// <summary>
    /// Whether an activity without inputs and outputs needs a working directory on disk. A plugin that works in memory
    /// returns false to avoid creating it.
    /// </summary>
    bool NeedsFolder(ActivitySpec activity) => true;

    /// <summary>
    /// The stream settings that it applies to an activity, usually by <see cref="ActivityContext.WithStreams"/>.
    /// </summary>
    StreamFeatures StreamsOf(ActivitySpec activity) => StreamFeatures.None;

    /// <summary>
    /// Whether only the programs that it starts read an activity's inputs. Read-only inputs may then be symbolic links,
    /// or mounts that only programs of <see cref="ActivityContext.Processes"/> see.
    /// </summary>
    bool SharesInputs(ActivitySpec activity) => false;

    /// <summary>The default for <c>OMP_NUM_THREADS</c> and similar variables: each program's whole cores.</summary>
    int ThreadsPerProgram(ActivitySpec activity) => Math.Max(1, (int)activity.Resources.Cores);

    /// <summary>
    /// Prepares what an attempt needs besides its inputs, such as an environment. The attempt is not yet running, and
    /// no time limit applies. An outcome other than <see cref="PluginOutcome.Done"/> ends the attempt.
    /// </summary>
    ValueTask<PluginOutcome> PrepareAsync(ActivityContext context, CancellationToken cancellationToken) =>
        ValueTask.FromResult(PluginOutcome.Done);

    /// <summary>
    /// Runs an attempt to completion. A failure of the activity is returned as an outcome, never thrown. On
    /// cancellation it must stop everything that it started, then throw <see cref="OperationCanceledException"/>.
    /// </summary>
    ValueTask<PluginOutcome> ExecuteAsync(ActivityContext context, CancellationToken cancellationToken);

    /// <summary>
    /// Reattaches to work that an earlier process of this agent started and that may still be running, instead of
    /// running it again. The context is that of the earlier attempt, without its inputs; its folders are unchanged.
    /// </summary>
    /// <param name="context">The attempt.</param>
    /// <param name="handle">The handle stored by <see cref="ActivityContext.RememberAsync"/>.</param>
    /// <param name="cancellationToken">As in <see cref="ExecuteAsync"/>.</param>
    /// <returns>The outcome; null if no trace of the work is left, in which case it is run again.</returns>
    ValueTask<PluginOutcome?> AttachAsync(
        ActivityContext context, string handle, CancellationToken cancellationToken) =>
        ValueTask.FromResult<PluginOutcome?>(null);

    /// <summary>Stops work that an earlier process of this agent started and that is no longer wanted.</summary>
    ValueTask AbandonAsync(string handle, CancellationToken cancellationToken) => ValueTask.CompletedTask;
}
