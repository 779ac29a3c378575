using Swarm.Agent.Platform;
using Swarm.Core.Messages;
using Swarm.Plugins;

namespace Swarm.Agent.Storage.Workspaces;

/// <summary>
/// The paths of an attempt's private folder, which contains its <c>@agentdir</c>, <c>@workingdir</c> and
/// <c>@outputdir</c>. Its outputs become visible only when it has succeeded.
/// </summary>
/// <remarks>
/// It exists on disk only after <see cref="Create"/>, so an activity that needs no folder pays nothing.
/// </remarks>
internal sealed class Workspace
{
    /// <summary>The subfolder that stands for the campaign's folder.</summary>
    internal const string View = "view";

    /// <summary>The subfolder for outputs that are published at the agent's root.</summary>
    private const string Out = "out";

    private const string JobsKey = "jobs-key";

    private readonly AgentFolders _folders;
    private ILookup<string, OutputPlace>? _outputsByName;

    /// <param name="folders">The agent's folders.</param>
    /// <param name="order">The attempt.</param>
    /// <param name="root">The folder in which a client recreates the attempt; null for the agent's own.</param>
    internal Workspace(AgentFolders folders, RunOrder order, string? root = null)
    {
        ActivitySpec spec = order.Spec;
        _folders = folders;
        Order = order;
        Root = root ?? folders.Run(order.Activity, order.Attempt);
        AgentDir = Path.Combine(Root, View);
        WorkingDir = Below(AgentDir, ActivityFolders.WorkingDirOf(spec));
        OutputDir = spec.OutputDirectory is null ? WorkingDir : Below(AgentDir, ActivityFolders.OutputDirOf(spec));
        Outputs = [.. spec.Outputs.Select(Place)];
    }

    internal RunOrder Order { get; private set; }

    /// <summary>The folder that contains all files of the attempt.</summary>
    internal string Root { get; }

    /// <summary>What <c>@agentdir</c> means in this attempt.</summary>
    internal string AgentDir { get; }

    /// <summary>What <c>@workingdir</c> means in this attempt.</summary>
    internal string WorkingDir { get; }

    /// <summary>What <c>@outputdir</c> means in this attempt.</summary>
    internal string OutputDir { get; }

    /// <summary>
    /// The folders that hold inputs and outputs. The agent's and job scripts' own files are outside them.
    /// </summary>
    internal IEnumerable<string> WorkFolders => WorkFoldersOf(Root);

    /// <summary>The working and published paths of its outputs, in declaration order.</summary>
    internal IReadOnlyList<OutputPlace> Outputs { get; }

    /// <summary>Whether the activity declares an output or a pattern of outputs.</summary>
    internal bool HasOutputs => Outputs.Count + Order.Spec.OutputPatterns.Count > 0;

    /// <summary>Where the agent keeps the images of containers.</summary>
    internal string Images => _folders.Images;

    /// <summary>The file that stores the program's standard output.</summary>
    internal string OutputLog => _folders.OutputLog(Order.Activity, Order.Attempt);

    /// <summary>The file that stores the program's standard error.</summary>
    internal string ErrorLog => _folders.ErrorLog(Order.Activity, Order.Attempt);

    /// <summary>Whether it is on disk.</summary>
    internal bool IsCreated { get; private set; }

    /// <summary>Whether it has finished map elements that another attempt can reuse.</summary>
    internal bool HasElements => File.Exists(Path.Combine(WorkingDir, ActivityContext.ElementsFile));

    /// <summary>Identifies the inputs of a project whose finished jobs another attempt can take over.</summary>
    internal string JobsKeyFile => Path.Combine(Root, JobsKey);

    /// <summary>Whether another attempt may be able to continue with its map elements or its project's jobs.</summary>
    internal bool CanBeContinued => HasElements || File.Exists(JobsKeyFile);

    /// <summary>Whether a <see cref="Root"/> may have elements or jobs that no later attempt has taken over.</summary>
    internal static bool HasFinishedWork(string root) =>
        (File.Exists(Path.Combine(root, ActivityContext.ElementsMark)) || File.Exists(Path.Combine(root, JobsKey)))
        && !File.Exists(Path.Combine(root, ActivityContext.UncollectedMark));

    /// <summary>The <see cref="WorkFolders"/> of a <see cref="Root"/>.</summary>
    internal static IEnumerable<string> WorkFoldersOf(string root) =>
        new[] { Path.Combine(root, View), Path.Combine(root, Out) }.Where(Directory.Exists);

    /// <summary>Whether a path from <see cref="Root"/> lies below one of the <see cref="WorkFolders"/>.</summary>
    internal static bool IsInWorkFolder(string path) => path.Split('/', 2) is [View or Out, _];

    /// <summary>Replaces the activity by one that differs only in its limits.</summary>
    internal void SetLimits(ActivitySpec sized) => Order = Order with { Adjusted = sized };

    /// <summary>Creates the folders, clearing any left by a previous process.</summary>
    /// <exception cref="SwarmException">
    /// The disk is full, or a reference leads into the agent's internal folder.
    /// </exception>
    internal void Create()
    {
        if (Outputs.FirstOrDefault(place => RefPath.IsWithin(place.PublishedPath, AgentFolders.Hidden)) is { } own)
        {
            throw new SwarmException(
                ErrorCode.BadReference, $"'{own.Ref}' leads into the agent's own folder; publish elsewhere");
        }

        try
        {
            // The agent writes a shell program's logs, and makes their folder on demand. Other plugins expect it.
            _folders.Working.Prepare(Order.Activity.Campaign, withLogs: Order.Spec.Plugin != "shell");
            if (!FileCalls.TryMakeFolder(Root))
            {
                FolderRemoval.Remove(Root);
                Directory.CreateDirectory(Root);
            }

            if (Order.Spec.Options.ContainsKey(EnvironmentOptions.Secrets))
            {
                // A program may write a secret into any file, and the workspace of a failure is kept.
                File.SetUnixFileMode(Root, UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.UserExecute);
            }

            FileCalls.TryMakeFolder(AgentDir);
            IEnumerable<string> parents = Outputs.Select(place => Path.GetDirectoryName(place.WorkPath)!);
            foreach (string folder in new[] { WorkingDir, OutputDir }.Union(parents, StringComparer.Ordinal))
            {
                Make(folder);
            }

            IsCreated = true;
        }
        catch (IOException failure)
        {
            throw DiskFailure.Of(failure, Root);
        }
    }

    /// <summary>The absolute path of a path below the working directory.</summary>
    internal string PathOf(string path) => Below(WorkingDir, path);

    /// <summary>The folder that a path of a checkpoint starts from, and the rest of that path.</summary>
    internal (string Folder, string Below) Locate(string path) => path.Split('/', 2) switch
    {
        ["@agentdir", .. var rest] => (AgentDir, rest.FirstOrDefault("")),
        ["@workingdir", .. var rest] => (WorkingDir, rest.FirstOrDefault("")),
        ["@outputdir", .. var rest] => (OutputDir, rest.FirstOrDefault("")),
        _ => (WorkingDir, path),
    };

    /// <summary>The declared output with a base name; null if there is none.</summary>
    internal OutputPlace? OutputNamed(string name) =>
        (_outputsByName ??= Outputs.ToLookup(place => place.Ref.BaseName))[name].FirstOrDefault();

    /// <summary>The place of a file or folder of the output directory that a pattern matched.</summary>
    internal OutputPlace PlaceOf(string name) => Place(new DataRef.Relative(name));

    /// <summary>Keeps later attempts from reusing its map elements or its project's jobs.</summary>
    internal void DiscardElements()
    {
        FileCalls.TryDelete(JobsKeyFile);
        try
        {
            File.WriteAllBytes(Path.Combine(Root, ActivityContext.UncollectedMark), []);
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException)
        {
            FileCalls.TryDelete(Path.Combine(WorkingDir, ActivityContext.ElementsFile));
        }
    }

    /// <summary>Takes over the folders of an earlier attempt, or its own from an earlier process.</summary>
    internal void TakeOver(Workspace earlier)
    {
        if (Directory.Exists(earlier.Root))
        {
            if (earlier.Root != Root)
            {
                FolderRemoval.Remove(Root);
                Directory.Move(earlier.Root, Root);
            }

            IsCreated = true;
        }
    }

    /// <summary>Takes the folders that another activity has passed on, in place of <see cref="Create"/>.</summary>
    internal bool TryTakeSpare(Workspace spare)
    {
        _folders.Working.Prepare(Order.Activity.Campaign);
        string moved = Root + spare.WorkingDir[spare.Root.Length..];
        return IsCreated =
            FileCalls.TryRename(spare.Root, Root) && (moved == WorkingDir || FileCalls.TryRename(moved, WorkingDir));
    }

    /// <summary>Leaves its folders to another activity.</summary>
    internal void PassOn() => IsCreated = false;

    /// <summary>Removes the folders, whatever the program did to their modes.</summary>
    internal void Remove()
    {
        if (!IsCreated)
        {
            return;
        }

        IsCreated = false;
        bool wasEmpty = FileCalls.TryRemoveEmpty(WorkingDir)
            && FileCalls.TryRemoveEmpty(AgentDir)
            && FileCalls.TryRemoveEmpty(Root);
        if (!wasEmpty)
        {
            FolderRemoval.Remove(Root);
        }
    }

    // Directory.CreateDirectory checks every ancestor; skip that when the parent is known to exist.
    private void Make(string folder)
    {
        if (folder == AgentDir || folder == Root)
        {
            return;
        }

        if (Path.GetDirectoryName(folder) is { } above && (above == AgentDir || above == Root))
        {
            FileCalls.TryMakeFolder(folder);
        }
        else
        {
            Directory.CreateDirectory(folder);
        }
    }

    private static string Below(string folder, string path) => path.Length == 0 ? folder : Path.Combine(folder, path);

    private string PathOf(DataRef reference) => reference switch
    {
        DataRef.Folder { Root: NamedFolder.AgentDir } folder => Below(AgentDir, folder.Path),
        DataRef.Folder { Root: NamedFolder.WorkingDir } folder => Below(WorkingDir, folder.Path),
        DataRef.Folder { Root: NamedFolder.OutputDir } folder => Below(OutputDir, folder.Path),
        DataRef.Relative relative => Below(OutputDir, relative.Path),
        DataRef.At at => Path.Combine(Root, Out, at.BaseName),
        DataRef.Uri remote => Below(OutputDir, remote.BaseName),
        _ => throw Invariant.Unreachable(reference),
    };

    private OutputPlace Place(DataRef reference)
    {
        string work = PathOf(reference);
        string published = reference is DataRef.At at
            ? at.Path
            : Path.Combine(
                Path.GetRelativePath(_folders.Root, _folders.Campaign(Order.Activity.Campaign)),
                Path.GetRelativePath(AgentDir, work));
        return new OutputPlace(reference, work, published);
    }
}
