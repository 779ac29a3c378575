using Swarm.Agent.Platform;
using Swarm.Agent.Programs;
using Swarm.Agent.Staging.Outputs;
using Swarm.Agent.Storage.Workspaces;
using Swarm.Agent.Workers.Transport;
using Swarm.Protocol.WorkerLink;

namespace Swarm.Agent.Workers.Node;

/// <summary>Sends the agent what programs have changed in a worker's copy of a workspace.</summary>
/// <param name="known">What the agent has, with the status of this copy.</param>
/// <param name="agentRoot">The agent's path of the workspace.</param>
internal sealed class OutputSender(Workspace workspace, Dictionary<string, FileStat> known, string agentRoot)
{
    // Some small files besides the outputs, for the hints and the kept workspace of a failure.
    private const int MaxExtraFiles = 32;

    // A write in the same tick of the file clock leaves no trace, so the last round sends these again.
    private readonly HashSet<string> _sentEarly = [];

    // The latest round: the listing, and what it sends. A removal has no status.
    private readonly List<(string Path, FileStat? Facts)> _plan = [];
    private (string Path, FileStat Facts)[] _found = [];

    private ActivitySpec Spec => workspace.Order.Spec;

    /// <summary>Takes the files of the latest round for not sent, because their connection was lost.</summary>
    internal void OnConnectionLost() => _plan.ForEach(one => known[one.Path] = default);

    /// <summary>Sends a round of changes, or the rest of one that was cut off.</summary>
    /// <returns>False if a file changed meanwhile, or a checkpoint is being written.</returns>
    internal async Task<bool> SendAsync(Collect order, Func<Pieces, Task> send, CancellationToken cancellationToken)
    {
        if (order is { ReceivedEntries: 0, ReceivedBytes: 0 })
        {
            Plan(order);
        }

        TreeSender tree = new(send);
        long offset = order.ReceivedBytes;
        foreach ((string path, FileStat? status) in _plan.Skip(order.ReceivedEntries))
        {
            await (status is { } facts ? AddAsync(tree, path, facts, offset, order.IsLast, cancellationToken)
                : tree.AddAsync(new Entry { Path = NameOf(path) }, path, 0, cancellationToken));
            offset = 0;
        }

        await tree.FlushAsync();
        Func<string, bool> isWanted = Wanted(order, _found);
        HashSet<string> open = order.IsLast ? [] : UnfinishedWrites.OpenIn(workspace.Root);
        return !open.Any(name => isWanted(Path.Combine(workspace.Root, name)))
            && List().Where(Counts).SequenceEqual(_found.Where(Counts));

        bool Counts((string Path, FileStat Facts) one) => one.Facts.IsFile && isWanted(one.Path);
    }

    private void Plan(Collect order)
    {
        HashSet<string> leftovers = order.IsLast ? ChooseLeftovers(order) : [];
        _found = List();
        Func<string, bool> isWanted = Wanted(order, _found);
        if (order.HasSucceeded)
        {
            RequireSendable(_found, Wanted(order, []));
        }

        _plan.Clear();
        foreach (string gone in known.Keys.Where(IsInWorkFolder).Except(_found.Select(one => one.Path))
            .OrderDescending(StringComparer.Ordinal).ToArray())
        {
            known.Remove(gone);
            _plan.Add((gone, null));
        }

        int extra = order.IsLast ? MaxExtraFiles : 0;
        foreach ((string path, FileStat facts) in _found.Where(one => HasChanged(one.Path, one.Facts, order.IsLast)))
        {
            if (!facts.IsFile || isWanted(path) || leftovers.Contains(path)
                || (facts.SizeBytes <= SmallFile.MaxBytes && extra-- > 0))
            {
                _plan.Add((path, facts));
            }
        }
    }

    // The agent keeps them. Those that are too large get there only by name, for its warning.
    private HashSet<string> ChooseLeftovers(Collect order)
    {
        LeftoverFinder finder = new(workspace, order.HasSucceeded);
        Func<string, bool> isOutput = Wanted(order, []);
        HashSet<string> chosen = [workspace.PathOf(Leftovers.DroppedList)];
        List<string> dropped = [];
        long totalBytes = 0;
        try
        {
            foreach ((string path, long sizeBytes) in finder
                .Find(path => isOutput(path) || known.GetValueOrDefault(path) != default).OrderBy(one => one.SizeBytes))
            {
                if ((totalBytes += sizeBytes) <= order.LeftoverBytes && RefPath.IsPlain(NameOf(path))
                    && FileCalls.MayRead(path))
                {
                    chosen.Add(path);
                }
                else
                {
                    dropped.Add(Printable.Of(finder.NameOf(path)));
                }
            }

            if (dropped.Count > 0 && order.HasSucceeded)
            {
                finder.WriteDropped(finder.ReadDropped().Union(dropped));
            }
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException)
        {
            // Leftovers never fail an attempt.
        }

        return chosen;
    }

    private (string, FileStat)[] List() => [.. workspace.WorkFolders.SelectMany(top => TreeSender.Walk(top).Skip(1))];

    // The agent would take an optional output, or a pattern's match, for absent.
    private void RequireSendable((string Path, FileStat Facts)[] found, Func<string, bool> isOutput)
    {
        bool searchesFolders = Spec.OutputPatterns.Any(one => one.Glob.Contains('/') || one.Glob.Contains("**"));
        foreach ((string path, FileStat facts) in found)
        {
            if (GetObstacle(path, facts) is { } obstacle
                && (isOutput(path) || workspace.Outputs.Any(place => RefPath.IsWithin(place.WorkPath, path))
                    || (searchesFolders && (facts.IsFolder || facts == default))))
            {
                throw new SwarmException(
                    ErrorCode.OutputRejected,
                    $"'{Printable.Of(Path.GetRelativePath(workspace.WorkingDir, path))}' {obstacle}");
            }
        }
    }

    private string? GetObstacle(string path, FileStat facts) =>
        !facts.IsLink ? (facts.IsFile || facts.IsFolder) && FileCalls.MayRead(path) ? null
            : "cannot be read, is no regular file, or has a name that is not UTF-8; correct or remove it"
        : FileCalls.RealPath(path) is not { } real ? null
        : workspace.WorkFolders.Any(top => RefPath.IsWithin(real, top))
            ? GetObstacle(real, FileCalls.Stat(real, follow: false) ?? default)
        : EngineProjects.IsProject(Spec) ? null
        : "is a link that leads out; copy the file instead";

    private string NameOf(string path) => path[(workspace.Root.Length + 1)..];

    private bool IsInWorkFolder(string path) => Workspace.IsInWorkFolder(NameOf(path));

    private bool HasChanged(string path, FileStat facts, bool isLast) => !known.TryGetValue(path, out FileStat old)
        || (facts.IsFolder ? old.Mode != facts.Mode : old != facts || (isLast && _sentEarly.Contains(path)));

    private async Task AddAsync(
        TreeSender tree, string path, FileStat facts, long offset, bool isLast, CancellationToken cancellationToken)
    {
        Entry entry = TreeSender.Describe(NameOf(path), path, facts);
        entry.LinkTarget = entry.LinkTarget.Replace(workspace.Root, agentRoot, StringComparison.Ordinal);
        if (!isLast && facts.IsFolder)
        {
            // It may have gone since the listing, whose entries below it still need a folder.
            entry.Kind = Entry.Types.Kind.Folder;
        }

        try
        {
            await tree.AddAsync(entry, path, offset, cancellationToken);
            known[path] = facts;
            _sentEarly.Add(path);
        }
        catch (IOException) when (!isLast && FileCalls.Stat(path, follow: false) != facts)
        {
            // The program has replaced it, which the second listing shows.
        }
    }

    private Func<string, bool> Wanted(Collect order, (string Path, FileStat Facts)[] found)
    {
        // The next attempt continues with all that finished elements or jobs have left, and the agent keeps what a CWL
        // project has made.
        if (order is { IsLast: true, HasSucceeded: false })
        {
            if (PluginTraits.ResumesElements(Spec))
            {
                return _ => true;
            }

            if (EngineProjects.ContinuesJobs(Spec))
            {
                return path => !SnakemakeRecord.IsDispensable(NameOf(path));
            }

            if (EngineProjects.IsProject(Spec))
            {
                return path => Path.GetRelativePath(workspace.WorkingDir, path) is not ['.', not '.', ..];
            }
        }

        IEnumerable<string> named = order.HasSucceeded
            ? workspace.Outputs.SelectMany(
                place => new[] { place.WorkPath, Path.Combine(workspace.OutputDir, place.Ref.BaseName) })
            : (Spec.Checkpoint?.Paths ?? []).Select(workspace.Locate).Select(at => Path.Combine(at.Folder, at.Below));
        HashSet<string> tops = [.. named, .. order.IsLast ? StepLogs.NamesOf(Spec).Select(workspace.PathOf) : []];
        tops.Add(workspace.PathOf(EngineProjects.SummaryFile));
        tops.Add(UnfinishedWrites.ListIn(workspace.Root));
        OutputGlob[] globs = order.HasSucceeded ? [.. Spec.OutputPatterns.Select(one => new OutputGlob(one.Glob))] : [];

        // A link may be an output, or lie on the way to one.
        tops.UnionWith(
            found.Where(one => one.Facts.IsLink).Select(one => FileCalls.RealPath(one.Path)).OfType<string>());
        return path => IsBelowTop(path) || (RefPath.IsWithin(path, workspace.OutputDir)
            && globs.Any(glob => glob.Covers(Path.GetRelativePath(workspace.OutputDir, path))));

        bool IsBelowTop(string path) => tops.Contains(path)
            || (path.Length > workspace.Root.Length && IsBelowTop(Path.GetDirectoryName(path)!));
    }
}
