using Swarm.Model;

namespace Swarm.Plugins;

/// <summary>Everything a plugin needs for one attempt. All paths are absolute and private to the attempt.</summary>
public sealed class ActivityContext
{
    /// <summary>
    /// The file of the working directory in which engines of maps note what need not run again. The folder of an
    /// attempt that has one is kept when the attempt is handed back, like those of failed ones: the next attempt at
    /// this agent goes on with it.
    /// </summary>
    public const string ElementsFile = "elements.tsv";

    /// <summary>The activity's id.</summary>
    public required ActivityId Id { get; init; }

    /// <summary>The attempt.</summary>
    public required Attempt Attempt { get; init; }

    /// <summary>What its author said about it.</summary>
    public required ActivitySpec Spec { get; init; }

    /// <summary>The arguments, with references in them replaced by paths.</summary>
    public required IReadOnlyList<string> Arguments { get; init; }

    /// <summary>Where it works; all inputs are there under their names.</summary>
    public required string WorkingDirectory { get; init; }

    /// <summary>
    /// The attempt's own folder, above its working directory: for scripts and notes of the plugin. It goes with the
    /// attempt.
    /// </summary>
    public string Folder { get; init; } = "";

    /// <summary>Where its inputs lie, in the order of <see cref="ActivitySpec.Inputs"/>.</summary>
    public required IReadOnlyList<StagedInput> Inputs { get; init; }

    /// <summary>
    /// Differs when an input is another than it was for an earlier attempt: what that made is then of no use. Of files
    /// that the agent reads in place, length and time of writing count. Empty without inputs, and when it is attached.
    /// </summary>
    public string InputsKey { get; init; } = "";

    /// <summary>Where its outputs are expected, in the order of <see cref="ActivitySpec.Outputs"/>.</summary>
    public required IReadOnlyList<string> OutputPaths { get; init; }

    /// <summary>The variables for its programs: the agent's allow-list, Swarm's own and the activity's.</summary>
    public required IReadOnlyDictionary<string, string> Environment { get; init; }

    /// <summary>The file that its program reads as standard input; null for none.</summary>
    public string? StandardInputPath { get; init; }

    /// <summary>Where what its program says on standard output is kept.</summary>
    public required string OutputLogPath { get; init; }

    /// <summary>Where what its program says on standard error is kept.</summary>
    public required string ErrorLogPath { get; init; }

    /// <summary>Starts programs.</summary>
    public required IProcessRunner Processes { get; init; }

    /// <summary>
    /// What must stand around programs that are not started by <see cref="Processes"/>; null for nothing. Only a plugin
    /// with <see cref="IActivityPlugin.EnclosesElsewhere"/> gets one.
    /// </summary>
    public Enclosure? Enclosure { get; init; }

    /// <summary>
    /// Whether its programs have a network. In a sandbox they reach at most each other, and the plugin does not reach
    /// them: see <see cref="IActivityPlugin.ProgramsTalk"/>.
    /// </summary>
    public bool HasNetwork { get; init; } = true;

    /// <summary>The time, for waiting.</summary>
    public required TimeProvider Time { get; init; }

    /// <summary>Takes how far it is. Say it whenever it changed: what comes too fast is merged.</summary>
    public IProgress<ActivityProgress> Progress { get; init; } = NoProgress.Instance;

    /// <summary>
    /// Keeps, durably before it returns, by what the attempt is found again if the agent dies: a batch job's id, for
    /// <see cref="IActivityPlugin.AttachAsync"/>. The last one counts; an empty one says that nothing is left to find.
    /// </summary>
    public Func<string, CancellationToken, ValueTask> RememberAsync { get; init; } = (_, _) => ValueTask.CompletedTask;

    /// <summary>
    /// For a plugin that was canceled to ask before it ends what it remembered. When the answer is yes it leaves that
    /// running, as if the agent had died: the handle comes back to <see cref="IActivityPlugin.AttachAsync"/> or
    /// <see cref="IActivityPlugin.AbandonAsync"/>. A plugin that does not ask ends everything.
    /// </summary>
    public Func<bool> TryLeaveRunning { get; init; } = () => false;

    /// <summary>A program with the activity's files for standard streams, and its failure patterns.</summary>
    public ProcessSpec WithStreams(ProcessSpec process) => process with
    {
        InputPath = StandardInputPath ?? process.InputPath,
        OutputFile = Spec.StandardOutput,
        ErrorFile = Spec.StandardError,
        FailurePatterns = Spec.FailurePatterns,
    };
}
