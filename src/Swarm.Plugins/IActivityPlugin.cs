using Swarm.Model;

namespace Swarm.Plugins;

/// <summary>Runs activities of one kind. The same small door for the built-in hands and for everybody else's.</summary>
public interface IActivityPlugin
{
    /// <summary>The word by which activities ask for it: lower case, as in <see cref="ActivitySpec.Plugin"/>.</summary>
    string Name { get; }

    /// <summary>One line for people.</summary>
    string Description { get; }

    /// <summary>
    /// Whether its attempts first wait for room elsewhere, as batch jobs do. An attempt then counts as running, and its
    /// time limit begins, with the first progress that is not <see cref="ActivityProgress.IsWaiting"/>.
    /// </summary>
    bool WaitsElsewhere => false;

    /// <summary>
    /// Whether it puts <see cref="ActivityContext.Enclosure"/> around what it runs elsewhere. Activities that ask for a
    /// sandbox or a container are refused by one that waits elsewhere and does not.
    /// </summary>
    bool EnclosesElsewhere => false;

    /// <summary>
    /// Whether the programs of an attempt talk to each other by network. Only then they can in a sandbox too, which
    /// costs an attempt there one more program.
    /// </summary>
    bool ProgramsTalk => false;

    /// <summary>Hears where it is, once, before anything else is asked of it.</summary>
    void Begin(PluginSite site)
    {
    }

    /// <summary>Looks whether it works on this machine, and what it found.</summary>
    ValueTask<PluginReport> ReportAsync(CancellationToken cancellationToken);

    /// <summary>
    /// Everything that speaks against an activity here, one sentence each; empty when it is acceptable.
    /// </summary>
    IReadOnlyList<string> Check(ActivitySpec activity);

    /// <summary>
    /// Whether an activity without inputs and outputs needs its working directory on disk. A plugin that works in
    /// memory says no and spares the folder.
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
    /// Makes ready what an attempt needs beside its inputs, such as an environment; it is not yet running, and no time
    /// limit counts. An outcome other than <see cref="PluginOutcome.Done"/> ends the attempt.
    /// </summary>
    ValueTask<PluginOutcome> PrepareAsync(ActivityContext context, CancellationToken cancellationToken) =>
        ValueTask.FromResult(PluginOutcome.Done);

    /// <summary>
    /// Runs an attempt to its end. A failure of the activity is an outcome, never an exception. Cancellation ends
    /// everything that was started, then throws <see cref="OperationCanceledException"/>.
    /// </summary>
    ValueTask<PluginOutcome> ExecuteAsync(ActivityContext context, CancellationToken cancellationToken);

    /// <summary>
    /// Goes on with what an earlier process of this agent began and which may still run, instead of running it a second
    /// time. The context is that of the earlier attempt, without its inputs; nothing was changed in its folders.
    /// </summary>
    /// <param name="context">The attempt.</param>
    /// <param name="handle">What <see cref="ActivityContext.RememberAsync"/> kept.</param>
    /// <param name="cancellationToken">As in <see cref="ExecuteAsync"/>.</param>
    /// <returns>How it ended; null when nothing of it is left, so that it is run anew.</returns>
    ValueTask<PluginOutcome?> AttachAsync(
        ActivityContext context, string handle, CancellationToken cancellationToken) =>
        ValueTask.FromResult<PluginOutcome?>(null);

    /// <summary>Ends what an earlier process of this agent began and nobody wants any more.</summary>
    ValueTask AbandonAsync(string handle, CancellationToken cancellationToken) => ValueTask.CompletedTask;
}
