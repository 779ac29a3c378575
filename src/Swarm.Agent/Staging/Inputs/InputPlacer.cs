using System.Collections.Concurrent;
using Swarm.Agent.Platform;
using Swarm.Agent.Storage;
using Swarm.Agent.Storage.Content;
using Swarm.Agent.Storage.Workspaces;
using Swarm.Plugins;

namespace Swarm.Agent.Staging.Inputs;

/// <summary>Places the files of an attempt's inputs in its working directory.</summary>
internal sealed class InputPlacer(
    Workspace workspace,
    DiskContentStore store,
    IReadOnlyList<IReadOnlyList<PlannedFile>> plans,
    InputSharing sharing,
    InputWatch watch,
    TimeProvider time)
{
    private const int AlreadyExists = 17;

    private readonly PlacementRules _rules = new(workspace, plans, sharing, store);
    private readonly List<InputMount> _mounts = [];
    private readonly ConcurrentDictionary<string, SharedCopies.Copy> _shared = [];
    private readonly Lazy<HashSet<Digest>> _keptCopies = new(() => [.. store.Copies.Digests(store.TryOpen)]);
    private readonly PreparedFolders _folders = new(workspace.WorkingDir);

    // The modification time of each copy of a small blob, by input and file; null for all other files.
    private readonly long?[][] _copyNanos = [.. plans.Select(files => new long?[files.Count])];

    private IReadOnlyList<ActivityInput> Inputs => workspace.Order.Spec.Inputs;

    /// <summary>Puts the files of all inputs there, with modification times in the order of writing.</summary>
    /// <exception cref="SwarmException">
    /// A path leaves the working directory, two inputs collide, or the disk is full.
    /// </exception>
    /// <exception cref="StagingEndedException">An input has another digest than its reference names.</exception>
    internal async ValueTask<StagedInputs> PlaceAsync(CancellationToken cancellationToken)
    {
        InputForm[][] ways =
            [.. plans.Select((files, i) => _rules.Choose(Inputs[i], files, TopsOf(workspace, Inputs[i], files)))];
        IEnumerable<Item> items =
            plans.SelectMany((files, i) => files.Zip(ways[i], (file, way) => new Item(Inputs[i], file, way)));
        Item[] shared = [.. items.Where(item => item.Way == InputForm.SharedCopy)];
        await FileBatch.ForAsync(shared.Length, (i, token) => AcquireAsync(shared[i], token), cancellationToken);

        // Local files keep their own times, and what activities wrote comes after them.
        WriteWindow window = WriteWindow.Since(
            plans.SelectMany(files => files).Select(file => file.WrittenNanos).DefaultIfEmpty().Max(), time);
        bool hasOrder = plans.Sum(files => files.Count) > 1;
        if (hasOrder)
        {
            // Before any link exists: attempts that waited for the same transfer link at the same moment.
            store.WriteOrder.Prepare(
                [
                    .. Ordered("", file => !WriteOrder.IsLarge(file.SizeBytes) ? null
                        : SharedCopyOf(file)?.Path ?? store.PathOf(file.Digest!.Value, file.Executable)),
                ],
                window,
                isInStore: true);
        }

        await CopySmallAsync(ways, cancellationToken);
        List<StagedInput> staged = [];
        for (int i = 0; i < plans.Count; i++)
        {
            staged.Add(await PlaceAsync(i, ways[i], cancellationToken));
        }

        if (hasOrder)
        {
            await store.WriteOrder.ApplyAsync(
                Ordered(workspace.WorkingDir, file => file.Target), window, cancellationToken);
        }

        IEnumerable<PlannedFile> all = plans.SelectMany(files => files);
        InputLayout layout = InputLayout.Record(workspace, _mounts, all.Select(file => file.Target), time.GetUtcNow());
        foreach (Item linked in items.Where(item => item.Way == InputForm.SymbolicLink))
        {
            watch.AddProtected(linked.File);
        }

        watch.Begin(items
            .Where(item => item.Way is not (InputForm.WritableCopy or InputForm.ReadOnlyCopy))
            .Select(item => (item.File, SharedCopyOf(item.File))));
        return new StagedInputs(layout, watch)
        {
            Locations = staged,
            Plans = plans,
            Key = StagedInputs.KeyOf(all),
            Warnings = [WarningOf(items)],
        };
    }

    private string WarningOf(IEnumerable<Item> items) =>
        items.FirstOrDefault(item => item.Way == InputForm.SymbolicLink && !_rules.IsMarked(item.Input)) is { } linked
            ? $"its input '{Printable.Of(linked.Input.Name)}' was too large to copy and could not be mounted, so it "
                + "got symbolic links, which 'tar' and 'find -type f' do not follow; .Writable() gives a copy"
            : "";

    private SharedCopies.Copy? SharedCopyOf(PlannedFile file) => _shared.GetValueOrDefault(file.Target);

    private async ValueTask AcquireAsync(Item item, CancellationToken cancellationToken)
    {
        PlannedFile file = item.File;
        string source = file.LocalPath ?? store.Require(file.Digest!.Value, file.Executable).Path;
        ushort mode = ContentModes.Like(source, file.Executable);
        try
        {
            SharedCopies.Copy copy = file.Digest is { } digest
                ? TryLend(digest) ?? await store.Shared.OfBlobAsync(source, digest, mode, cancellationToken)
                : await store.Shared.OfFileAsync(source, mode, cancellationToken);
            watch.Hold(copy);
            _shared.TryAdd(file.Target, copy);
        }
        catch (SwarmException full) when (full.Code == ErrorCode.DiskFull)
        {
            throw NoRoomFor(item, full);
        }

        // What was only fetched for its readers needs no second copy, if they promise to leave it alone.
        SharedCopies.Copy? TryLend(Digest content) => (item.Input.IsReadOnly || FunctionCalls.IsArray(file.Target))
            && !_keptCopies.Value.Contains(content) && FileCalls.Stat(source, follow: false)?.Permissions == mode
                ? store.Shared.TryLend(source, content) : null;
    }

    private SwarmException NoRoomFor(Item item, SwarmException full) => new(
        full.Code,
        $"its input '{Printable.Of(item.File.Target)}' needs a copy of {item.File.SizeBytes} bytes"
        + $"{AlternativeTo(item)}, and {full.Message}",
        full);

    private string AlternativeTo(Item copied) => !copied.Input.IsReadOnly ? ", which .ReadOnly() can avoid"
        : !store.LinksOwnInputs && _rules.IsLinkable(plans.First(files => files.Contains(copied.File)))
            ? ", which another owner of the file or the agent's fabric.linkOwnInputs can avoid" : "";

    // Files without a known order form one group of one rank, so none looks older than another.
    private IEnumerable<OrderedFile> Ordered(string folder, Func<PlannedFile, string?> pathOf)
    {
        CampaignGraph graph = workspace.Order.Graph;
        for (int i = 0; i < plans.Count; i++)
        {
            (int level, int group) =
                Inputs[i].Ref is DataRef.Output output && graph.TryFind(output.Activity, out int by)
                ? (ActivityDepths.Of(graph, by), by)
                : (0, plans[i].Any(file => file.WriteOrder > 0) ? i : -1);
            foreach ((PlannedFile file, long? nanos) in plans[i].Zip(_copyNanos[i]))
            {
                if (file is { Digest: { } digest, IsDirectory: false } && pathOf(file) is { } path)
                {
                    yield return new OrderedFile(path, digest, level, group, file.WriteOrder)
                    {
                        Folder = folder,
                        PrivateCopy = nanos is null ? null : (file.SizeBytes, nanos.Value),
                    };
                }
            }
        }
    }

    // The kernel creates one file at a time in each folder, so the small blobs of all inputs are one batch.
    private async ValueTask CopySmallAsync(InputForm[][] ways, CancellationToken cancellationToken)
    {
        List<(int Input, int File)> small = [];
        for (int input = 0; input < plans.Count; input++)
        {
            for (int i = 0; i < plans[input].Count; i++)
            {
                if (ways[input][i] is (InputForm.WritableCopy or InputForm.ReadOnlyCopy) && plans[input][i] is
                    { Digest: not null, IsDirectory: false, Executable: false, SizeBytes: <= SmallFile.MaxBytes })
                {
                    _folders.Prepare(plans[input][i].Target);
                    small.Add((input, i));
                }
            }
        }

        await FileBatch.ForApartAsync(small.Count, (i, _) => Copy(small[i].Input, small[i].File), cancellationToken);

        ValueTask Copy(int input, int index)
        {
            PlannedFile file = plans[input][index];
            try
            {
                _copyNanos[input][index] = store.TryCopySmall(
                    file.Digest!.Value, workspace.PathOf(file.Target), ways[input][index] == InputForm.WritableCopy);
                return ValueTask.CompletedTask;
            }
            catch (IOException failure) when (failure.HResult == AlreadyExists)
            {
                throw Collision(file.Target);
            }
        }
    }

    private async ValueTask<StagedInput> PlaceAsync(int index, InputForm[] ways, CancellationToken cancellationToken)
    {
        (ActivityInput input, IReadOnlyList<PlannedFile> files) = (Inputs[index], plans[index]);
        string[] tops = TopsOf(workspace, input, files);
        bool isWhole = ways is [InputForm.WholeMount, ..];
        if (isWhole && files.First(file => !file.IsDirectory).MountSource is { } source)
        {
            SafePath.Prepare(workspace.WorkingDir, input.Name);
            _mounts.Add(InputMount.OverPlaceholder(source, workspace.PathOf(input.Name)));
        }
        else
        {
            (string Target, Item Item)[] rest =
            [
                .. Enumerable.Range(0, files.Count).Where(i => _copyNanos[index][i] is null)
                    .Select(i => (_folders.Prepare(files[i].Target), new Item(input, files[i], ways[i]))),
            ];
            await FileBatch.ForAsync(
                rest.Length, (i, token) => PutAsync(rest[i].Target, rest[i].Item, token), cancellationToken);
            _mounts.AddRange(isWhole
                ? tops.Select(top => new InputMount(top, top))
                : files.Where((_, i) => ways[i] == InputForm.Mount).Select(MountOf));
        }

        if (files.Count == 0 && input is { Ref: DataRef.Output { Path.Length: 0 }, Name.Length: > 0 })
        {
            // A renamed whole output is a folder, also when the producer wrote nothing.
            string folder = SafePath.Prepare(workspace.WorkingDir, input.Name);
            if (!FileCalls.TryMakeFolder(folder) && !Directory.Exists(folder))
            {
                throw Collision(input.Name);
            }
        }

        if (FiredVersions.Covers(workspace.Order.Graph, input.Ref))
        {
            CheckOriginal(new OriginalInput(index, files, IsWholeMount: false), ways);
        }
        else if (input.Ref.Digest is not null)
        {
            await CheckDigestAsync(input, files, cancellationToken);
        }

        return new StagedInput(input.Ref, tops)
        {
            Digest = files is [{ IsDirectory: false } only] ? only.Digest : null,
        };
    }

    // The planner has checked the version, but an original can change while it is copied or read in place.
    private void CheckOriginal(OriginalInput original, InputForm[] ways)
    {
        if (!original.IsUnchanged())
        {
            throw FiredVersions.Changed(Inputs[original.Index].Ref);
        }

        if (ways.Any(way => way is InputForm.SymbolicLink or InputForm.Mount))
        {
            watch.AddOriginal(original);
        }
        else if (ways is [InputForm.WholeMount, ..] && original.Files.Any(file => file.LocalPath is not null))
        {
            watch.AddOriginal(original with { IsWholeMount = true });
        }
    }

    private InputMount MountOf(PlannedFile file) => workspace.PathOf(file.Target) is var path && file.LocalPath is null
        ? new InputMount(path, path) : InputMount.OverPlaceholder(file.LocalPath!, path);

    // For a file that is read in place, hash the copy, because its owner may modify the original at any time.
    private async ValueTask CheckDigestAsync(
        ActivityInput input, IReadOnlyList<PlannedFile> files, CancellationToken cancellationToken)
    {
        if (files is not [{ IsDirectory: false } file] || file.Target != input.Name)
        {
            throw StagingEndedException.Failed(
                ErrorCode.BadReference,
                $"'{Printable.Of(input.Ref.Redacted, 200)}' is a folder and has no digest; remove '#sha256=…'");
        }

        string source = new InputLayout(workspace, _mounts).SourceOf(file.Target);
        Digest found = file.Digest ?? (await FileHasher.HashAsync(source, cancellationToken)).Digest;
        if (input.Ref.WhyNot(found) is { } why)
        {
            // Another agent may have the right file at this place.
            throw file.Digest is null
                ? StagingEndedException.NotHere(ErrorCode.ChecksumMismatch, why, ErrorCode.BadReference)
                : StagingEndedException.Failed(ErrorCode.BadReference, why);
        }
    }

    private static SwarmException Collision(string target) => new(
        ErrorCode.BadReference,
        $"two inputs provide '{Printable.Of(target)}'; give one another name with .As(\"name\")");

    private async ValueTask PutAsync(string target, Item item, CancellationToken cancellationToken)
    {
        (_, PlannedFile file, InputForm way) = item;
        if (FileCalls.Stat(target, follow: false) is { } there && !(there.IsFolder && file.IsDirectory))
        {
            throw Collision(file.Target);
        }

        if (file.IsDirectory)
        {
            FileCalls.TryMakeFolder(target);
        }
        else if (way is InputForm.WritableCopy or InputForm.ReadOnlyCopy)
        {
            try
            {
                await CopyAsync(file, target, way == InputForm.WritableCopy, cancellationToken);
            }
            catch (SwarmException full) when (full.Code == ErrorCode.DiskFull && file.SizeBytes > store.CheapCopyBytes)
            {
                throw NoRoomFor(item, full);
            }
        }
        else if (way == InputForm.SharedCopy)
        {
            if (!await store.LinkAsync(_shared[file.Target], target, cancellationToken) && file.LocalPath is not null)
            {
                FileCalls.TrySetWriteTime(target, file.WrittenNanos);
            }
        }
        else if (file.Digest is { } digest)
        {
            await store.ShareIntoAsync(digest, target, file.Executable, cancellationToken);
        }
        else if (way == InputForm.SymbolicLink)
        {
            File.CreateSymbolicLink(target, file.LocalPath!);
        }
    }

    private async ValueTask CopyAsync(
        PlannedFile file, string target, bool isWritable, CancellationToken cancellationToken)
    {
        if (file.LocalPath is not { } source)
        {
            await store.CopyIntoAsync(file.Digest!.Value, target, file.Executable, isWritable, cancellationToken);
            return;
        }

        await store.CopyAsync(source, target, cancellationToken);
        FileCalls.SetMode(
            target, (ushort)(ContentModes.Like(source, file.Executable) | (isWritable ? FileStat.OwnerWrites : 0)));

        // A reflink does not keep the time.
        FileCalls.TrySetWriteTime(target, file.WrittenNanos);
    }

    /// <summary>The paths that stand for an input in a command.</summary>
    internal static string[] TopsOf(Workspace workspace, ActivityInput input, IReadOnlyList<PlannedFile> files)
    {
        bool isAbsent = files.Count == 0 && input.Ref is DataRef.Output { Path.Length: > 0 };
        IEnumerable<string> tops = input.Name.Length > 0 && !isAbsent
            ? [input.Name]
            : files.Select(file => file.Target.Split('/')[0]).Distinct(StringComparer.Ordinal);
        return [.. tops.Select(top => Path.Combine(workspace.WorkingDir, top))];
    }

    private sealed record Item(ActivityInput Input, PlannedFile File, InputForm Way);
}
