using Swarm.Model;

namespace Swarm.Plugins;

/// <summary>Everything a plugin needs for one attempt. All paths are absolute and private to the attempt.</summary>
public sealed class ActivityContext
{
    /// <summary>
    /// The journal in the working directory in which map engines record finished elements. The workspace of a released
    /// attempt that has one is kept, like that of a failed attempt, so the next attempt on this agent resumes from it.
    /// </summary>
    public const string ElementsFile = "elements.tsv";

    /// <summary>
    /// A file in <see cref="Folder"/> while the journal may list elements whose files a worker has, or that have read a
    /// changed input.
    /// </summary>
    internal const string UncollectedMark = "uncollected";

    /// <summary>A file in <see cref="Folder"/> while a later attempt may continue with its journal.</summary>
    internal const string ElementsMark = "has-elements";

    /// <summary>How long the finished elements of an unsuccessful attempt wait for a later one.</summary>
    internal static TimeSpan ResumeLifetime { get; } = TimeSpan.FromDays(30);

    /// <summary>The activity's id.</summary>
    public required ActivityId Id { get; init; }

    /// <summary>The attempt.</summary>
    public required Attempt Attempt { get; init; }

    /// <summary>The activity's definition.</summary>
    public required ActivitySpec Spec { get; init; }

    /// <summary>The arguments, with references in them replaced by paths.</summary>
    public required IReadOnlyList<string> Arguments { get; init; }

    /// <summary>The working directory, with all inputs staged under their names.</summary>
    public required string WorkingDirectory { get; init; }

    /// <summary>
    /// The attempt's private folder, the parent of the working directory, for the plugin's scripts and state. It is
    /// deleted with the attempt.
    /// </summary>
    public string Folder { get; init; } = "";

    /// <summary>The staged inputs, in the order of <see cref="ActivitySpec.Inputs"/>.</summary>
    public required IReadOnlyList<StagedInput> Inputs { get; init; }

    /// <summary>
    /// A fingerprint of the inputs. If it differs from an earlier attempt's, that attempt's partial results are
    /// invalid. Files that the agent reads in place contribute their size and modification time. Empty without inputs,
    /// and for a reattached attempt.
    /// </summary>
    public string InputsKey { get; init; } = "";

    /// <summary>The paths at which outputs are expected, in the order of <see cref="ActivitySpec.Outputs"/>.</summary>
    public required IReadOnlyList<string> OutputPaths { get; init; }

    /// <summary>
    /// The environment for the programs: the agent's allow-list, Swarm's variables and the activity's.
    /// </summary>
    public required IReadOnlyDictionary<string, string> Environment { get; init; }

    /// <summary>The file that its program reads as standard input; null for none.</summary>
    public string? StandardInputPath { get; init; }

    /// <summary>The file that captures the program's standard output.</summary>
    public required string OutputLogPath { get; init; }

    /// <summary>The file that captures the program's standard error.</summary>
    public required string ErrorLogPath { get; init; }

    /// <summary>Starts programs.</summary>
    public required IProcessRunner Processes { get; init; }

    /// <summary>
    /// The sandbox or container wrapper for programs that are not started by <see cref="Processes"/>; null for none.
    /// Only a plugin with <see cref="IActivityPlugin.EnclosesElsewhere"/> gets one.
    /// </summary>
    public Enclosure? Enclosure { get; init; }

    /// <summary>
    /// Whether the programs have network access. In a sandbox they can at most reach each other, and the plugin cannot
    /// reach them: see <see cref="IActivityPlugin.ProgramsTalk"/>.
    /// </summary>
    public bool HasNetwork { get; init; } = true;

    /// <summary>The clock to use for delays and timeouts.</summary>
    public required TimeProvider Time { get; init; }

    /// <summary>Receives progress. Report every change; updates that come too fast are coalesced.</summary>
    public IProgress<ActivityProgress> Progress { get; init; } = NoProgress.Instance;

    /// <summary>
    /// Durably stores a handle, such as a batch job's id, with which <see cref="IActivityPlugin.AttachAsync"/> finds
    /// the attempt after an agent crash. The last handle stored wins; an empty one clears it.
    /// </summary>
    public Func<string, CancellationToken, ValueTask> RememberAsync { get; init; } = (_, _) => ValueTask.CompletedTask;

    /// <summary>
    /// A canceled plugin calls this before it terminates the work behind its handle. If it returns true, the plugin
    /// leaves the work running, as if the agent had crashed, and the handle is later passed to
    /// <see cref="IActivityPlugin.AttachAsync"/> or <see cref="IActivityPlugin.AbandonAsync"/>. A plugin that does not
    /// call it must terminate everything.
    /// </summary>
    public Func<bool> TryLeaveRunning { get; init; } = () => false;

    /// <summary>Whether modules or a conda environment provide its programs, rather than the agent's PATH.</summary>
    internal bool HasOwnPath { get; init; }

    /// <summary>For a delegated activity, a file name that its attempts share, although their ids differ.</summary>
    internal string? DelegatedKey { get; init; }

    /// <summary>The same task array in a resumed campaign, and the folder of its last attempt there.</summary>
    internal (ActivityId Id, string Folder)? Resumed { get; init; }

    /// <summary>The number of failed elements at which a task array stops.</summary>
    internal int MaxFailedElements { get; init; } = int.MaxValue;

    /// <summary>The size limit of each of the two logs.</summary>
    internal long MaxLogBytes { get; init; } = long.MaxValue;

    /// <summary>
    /// Whether an earlier process of the agent has executed this attempt. The plugin asks for the same programs in the
    /// same order, and gets those that were started. It must not replace the files that they use.
    /// </summary>
    internal bool IsAdopted { get; init; }

    /// <summary>How long the attempt had run when it was adopted.</summary>
    internal TimeSpan Elapsed { get; init; }

    /// <summary>How long its programs have been suspended, which does not count against its time limit.</summary>
    internal Func<TimeSpan> GetSuspended { get; init; } = () => TimeSpan.Zero;

    /// <summary>Makes a key with a self-signed certificate, for mutual TLS between the attempt's processes.</summary>
    internal Func<string> CreateKeyPem { get; init; } =
        () => throw new SwarmException(ErrorCode.CannotStart, "only an agent can make the key of an attempt");

    /// <summary>Is told of each map element that is in the journal.</summary>
    internal Action<int>? OnElementRecorded { get; init; }

    /// <summary>Whether a file that the plugin would write is there from before the adoption.</summary>
    internal bool HasKept(string path) => IsAdopted && Path.Exists(path);

    /// <summary>Applies the activity's standard stream redirections and failure patterns to a process.</summary>
    public ProcessSpec WithStreams(ProcessSpec process) => process with
    {
        InputPath = StandardInputPath ?? process.InputPath,
        OutputFile = Spec.StandardOutput,
        ErrorFile = Spec.StandardError,
        FailurePatterns = Spec.FailurePatterns,
    };
}
