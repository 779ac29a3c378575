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
    private readonly ReadOnlyInputs _readOnly = new(workspace, plans, sharing, store.CopiesInputs);
    private readonly List<InputMount> _mounts = [];
    private readonly bool _unlocks = UnlockingCommand.Is(workspace.Order.Spec);
    private readonly PreparedFolders _folders = new(workspace.WorkingDir);

    private IReadOnlyList<ActivityInput> Inputs => workspace.Order.Spec.Inputs;

    /// <summary>Puts the files of all inputs there, with modification times in the order of writing.</summary>
    /// <exception cref="SwarmException">
    /// A path leaves the working directory, two inputs collide, or the disk is full.
    /// </exception>
    /// <exception cref="StagingEndedException">An input has another digest than its reference names.</exception>
    internal async ValueTask<StagedInputs> PlaceAsync(CancellationToken cancellationToken)
    {
        // Local files keep their own times, and what activities wrote comes after them.
        WriteWindow window = WriteWindow.Since(
            plans.SelectMany(files => files).Select(file => file.WrittenNanos).DefaultIfEmpty().Max(), time);
        bool hasOrder = plans.Sum(files => files.Count) > 1;
        if (hasOrder)
        {
            // Before any link exists: attempts that waited for the same transfer link at the same moment.
            store.WriteOrder.Prepare(
                Ordered(file => WriteOrder.IsLarge(file.SizeBytes)
                    ? store.PathOf(file.Digest!.Value, file.Executable) : null),
                window,
                isInStore: true);
        }

        List<StagedInput> staged = [];
        for (int i = 0; i < plans.Count; i++)
        {
            staged.Add(await PlaceAsync(Inputs[i], plans[i], cancellationToken));
        }

        if (hasOrder)
        {
            await store.WriteOrder.ApplyAsync(
                Ordered(file => workspace.PathOf(file.Target)), window, cancellationToken);
        }

        IEnumerable<PlannedFile> all = plans.SelectMany(files => files);
        InputLayout layout = InputLayout.Record(workspace, _mounts, all.Select(file => file.Target));
        watch.Begin(
            plans.SelectMany((files, i) => files.Where(
                file => file is { Digest: not null, IsDirectory: false } && !IsCopied(file, Inputs[i]))));
        return new StagedInputs(layout, watch) { Locations = staged, Plans = plans, Key = StagedInputs.KeyOf(all) };
    }

    // Its owner can unlock a hard link, and small files can be too many for a lease each.
    private bool IsCopied(PlannedFile file, ActivityInput input) =>
        input.IsWritable || (!input.IsReadOnly && (_unlocks || file.SizeBytes <= SmallFile.MaxBytes));

    // Files without a known order form one group of one rank, so none looks older than another.
    private List<OrderedFile> Ordered(Func<PlannedFile, string?> pathOf)
    {
        CampaignGraph graph = workspace.Order.Graph;
        List<OrderedFile> ordered = [];
        for (int i = 0; i < plans.Count; i++)
        {
            (int level, int group) =
                Inputs[i].Ref is DataRef.Output output && graph.TryFind(output.Activity, out int by)
                ? (ActivityDepths.Of(graph, by), by)
                : (0, plans[i].Any(file => file.WriteOrder > 0) ? i : -1);
            foreach (PlannedFile file in plans[i])
            {
                if (file is { Digest: { } digest, IsDirectory: false } && pathOf(file) is { } path)
                {
                    ordered.Add(new OrderedFile(path, digest, level, group, file.WriteOrder));
                }
            }
        }

        return ordered;
    }

    private async ValueTask<StagedInput> PlaceAsync(
        ActivityInput input, IReadOnlyList<PlannedFile> files, CancellationToken cancellationToken)
    {
        string[] tops = TopsOf(input, files);
        ReadOnlyInputs.Method method = _readOnly.Choose(input, files, tops, _mounts.Count);
        if (method == ReadOnlyInputs.Method.MountOriginal)
        {
            MountOriginal(input, files.First(file => !file.IsDirectory).MountSource!);
        }
        else
        {
            string[] targets = [.. files.Select(file => _folders.Prepare(file.Target))];
            await FileBatch.ForAsync(
                files.Count, (i, token) => PutAsync(targets[i], files[i], input, method, token), cancellationToken);
        }

        if (method == ReadOnlyInputs.Method.MountStored)
        {
            _mounts.AddRange(tops.Select(top => new InputMount(top, top)));
        }

        if (files.Count == 0 && input is { Ref: DataRef.Output { Path.Length: 0 }, Name.Length: > 0 })
        {
            // A renamed whole output is a folder, also when the producer wrote nothing.
            FileCalls.TryMakeFolder(SafePath.Prepare(workspace.WorkingDir, input.Name));
        }

        if (FiredVersions.Covers(workspace.Order.Graph, input.Ref))
        {
            CheckOriginals(input, files, method);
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
    private void CheckOriginals(ActivityInput input, IReadOnlyList<PlannedFile> files, ReadOnlyInputs.Method method)
    {
        bool IsUnchanged() => files.All(file => file.LocalPath is null || file.IsSourceUnchanged());
        if (!IsUnchanged())
        {
            throw FiredVersions.Changed(input.Ref);
        }

        if (method == ReadOnlyInputs.Method.Link)
        {
            watch.AddOriginal(input.Ref, IsUnchanged);
        }
        else if (method == ReadOnlyInputs.Method.MountOriginal)
        {
            // A mount also shows files that are added later.
            PlannedFile[] planned = [.. files.Where(file => !file.IsDirectory)];
            watch.AddOriginal(
                input.Ref, () => IsUnchanged() && LocalFiles.Walk(planned[0].MountSource!).Count() == planned.Length);
        }
    }

    private void MountOriginal(ActivityInput input, string source)
    {
        string placeholder = SafePath.Prepare(workspace.WorkingDir, input.Name);
        if (Directory.Exists(source))
        {
            Directory.CreateDirectory(placeholder);
        }
        else
        {
            File.WriteAllBytes(placeholder, []);
        }

        _mounts.Add(new InputMount(source, workspace.PathOf(input.Name)));
    }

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

    private async ValueTask PutAsync(
        string target,
        PlannedFile file,
        ActivityInput input,
        ReadOnlyInputs.Method method,
        CancellationToken cancellationToken)
    {
        if (FileCalls.Stat(target, follow: false) is { } there && !(there.IsFolder && file.IsDirectory))
        {
            throw new SwarmException(
                ErrorCode.BadReference,
                $"two inputs provide '{Printable.Of(file.Target)}'; give one another name with .As(\"name\")");
        }

        if (file.IsDirectory)
        {
            FileCalls.TryMakeFolder(target);
        }
        else if (input.IsWritable)
        {
            await CopyWritableAsync(file, target, cancellationToken);
        }
        else if (file.Digest is { } digest)
        {
            await (method == ReadOnlyInputs.Method.MountStored
                ? store.ShareIntoAsync(digest, target, file.Executable, cancellationToken)
                : IsCopied(file, input) ? store.CopyIntoAsync(digest, target, file.Executable, cancellationToken)
                : store.LinkIntoAsync(digest, target, file.Executable, cancellationToken));
        }
        else if (method == ReadOnlyInputs.Method.Link)
        {
            File.CreateSymbolicLink(target, file.LocalPath!);
        }
        else
        {
            await CopyAsync(file, target, input.IsReadOnly, cancellationToken);
        }
    }

    private async ValueTask CopyWritableAsync(PlannedFile file, string target, CancellationToken cancellationToken)
    {
        string source = file.LocalPath ?? store.PathOf(file.Digest!.Value, file.Executable)
            ?? throw new SwarmException(
                ErrorCode.InputMissing, $"'{Printable.Of(file.Target)}' is no longer in the store");
        await store.CopyAsync(source, target, cancellationToken);
        FileCalls.SetMode(target, (ushort)(ContentModes.Like(source, file.Executable) | FileStat.OwnerWrites));
        if (file.LocalPath is not null)
        {
            FileCalls.TrySetWriteTime(target, file.WrittenNanos);
        }
    }

    // A program that writes to its copy leaves the original intact.
    private async ValueTask CopyAsync(
        PlannedFile file, string target, bool isReadOnly, CancellationToken cancellationToken)
    {
        await store.CopyAsync(file.LocalPath!, target, cancellationToken);

        // A reflink does not keep the time.
        FileCalls.TrySetWriteTime(target, file.WrittenNanos);
        if (isReadOnly)
        {
            FileCalls.SetMode(target, ContentModes.Like(file.LocalPath!, file.Executable));
        }
        else if (file.Executable && FileCalls.Stat(target, follow: false) is { } facts)
        {
            FileCalls.SetMode(target, facts.ExecutableMode);
        }
    }

    private string[] TopsOf(ActivityInput input, IReadOnlyList<PlannedFile> files)
    {
        bool isAbsent = files.Count == 0 && input.Ref is DataRef.Output { Path.Length: > 0 };
        IEnumerable<string> tops = input.Name.Length > 0 && !isAbsent
            ? [input.Name]
            : files.Select(file => file.Target.Split('/')[0]).Distinct(StringComparer.Ordinal);
        return [.. tops.Select(top => Path.Combine(workspace.WorkingDir, top))];
    }
}
