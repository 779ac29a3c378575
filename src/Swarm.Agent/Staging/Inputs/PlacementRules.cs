using Swarm.Agent.Platform;
using Swarm.Agent.Storage.Content;
using Swarm.Agent.Storage.Workspaces;

namespace Swarm.Agent.Staging.Inputs;

/// <summary>
/// Chooses the <see cref="InputForm"/> of each input file of one attempt, such that no program gets a writable path to
/// what a user keeps (docs/authors/data.md#what-a-step-sees).
/// </summary>
internal sealed class PlacementRules(
    Workspace workspace, IReadOnlyList<IReadOnlyList<PlannedFile>> plans, InputSharing sharing, DiskContentStore store)
{
    // Every mount slows the start of each program.
    private const int MaxMounts = 256;
    private const int MaxFileMounts = 64;

    // Creating a file costs about as much as copying this.
    private const long MinCostBytes = 16 << 10;

    // An input is huge above this many cheap copies.
    private const int HugeFactor = 16;

    private readonly bool _unlocks = UnlockingCommand.Is(workspace.Order.Spec);
    private long? _maxCheapBytes;
    private int _mounts;

    private ActivitySpec Spec => workspace.Order.Spec;

    /// <summary>Whether its author has marked it as read-only. The SDK also marks a user's file with --local.</summary>
    internal bool IsMarked(ActivityInput input) => input.IsReadOnly
        && !(input.Ref is DataRef.Uri { Scheme: "file" } && Spec.Environment.ContainsKey(UserPaths.InPlaceVariable));

    /// <summary>Chooses for the files of the next input.</summary>
    /// <param name="tops">The absolute paths of its top files and folders.</param>
    internal InputForm[] Choose(ActivityInput input, IReadOnlyList<PlannedFile> files, string[] tops)
    {
        PlannedFile[] rest = [.. files.Where(file => !file.IsDirectory && !IsWritable(input, file))];
        InputForm? inPlace = input.IsReadOnly && rest.Length > 0 ? WithoutCopy(input, files, rest, tops) : null;
        _mounts += inPlace == InputForm.Mount ? rest.Length : inPlace == InputForm.WholeMount ? tops.Length : 0;

        // A link shows, and 'chmod' follows it, so it is only for what is costly to copy.
        long maxCopied = inPlace == InputForm.SymbolicLink ? MaxCheapBytesOf(rest) : -1;
        return
        [
            .. files.Select(file => inPlace == InputForm.WholeMount ? inPlace.Value
                : file.IsDirectory || IsWritable(input, file) ? InputForm.WritableCopy
                : inPlace is { } form && file.SizeBytes > maxCopied ? form : WithCopy(input, file)),
        ];
    }

    /// <summary>Whether the files of an input are huge, write-protected, and within the reach of a link.</summary>
    internal bool IsLinkable(IReadOnlyList<PlannedFile> files) => sharing.MayLink
        && files.Sum(file => file.SizeBytes) > HugeFactor * store.CheapCopyBytes
        && files.All(file => file.IsDirectory || (file.LocalPath is { } path && !FileCalls.MayWrite(path)));

    private bool IsWritable(ActivityInput input, PlannedFile file) => IsAlwaysCopied(input, file)
        || (!IsMarked(input) && (_unlocks || file.SizeBytes <= (_maxCheapBytes ??= FindMaxCheapBytes())));

    private static bool IsAlwaysCopied(ActivityInput input, PlannedFile file) =>
        input.IsWritable || (file.LocalPath is not null && !input.IsReadOnly);

    private long FindMaxCheapBytes() => MaxCheapBytesOf(plans.SelectMany((files, i) =>
        files.Where(file => !file.IsDirectory && !IsMarked(Spec.Inputs[i]) && !IsAlwaysCopied(Spec.Inputs[i], file))));

    // The smallest files are copied first, and files of one size are treated alike.
    private long MaxCheapBytesOf(IEnumerable<PlannedFile> files)
    {
        long total = 0;
        return files.Select(file => file.SizeBytes).Order()
            .FirstOrDefault(size => (total += Math.Max(size, MinCostBytes)) > store.CheapCopyBytes, long.MaxValue) - 1;
    }

    private InputForm WithCopy(ActivityInput input, PlannedFile file) => file switch
    {
        { SizeBytes: <= SmallFile.MaxBytes } => IsMarked(input) ? InputForm.ReadOnlyCopy : InputForm.WritableCopy,
        { LocalPath: null } when sharing.HasNoPrograms => InputForm.StoreLink,
        { LocalPath: not null } when sharing.HasNoPrograms || _unlocks => InputForm.ReadOnlyCopy,
        _ => store.CopiesInputs ? InputForm.ReadOnlyCopy : InputForm.SharedCopy,
    };

    private InputForm? WithoutCopy(
        ActivityInput input, IReadOnlyList<PlannedFile> files, PlannedFile[] rest, string[] tops)
    {
        // The mode of an original is never changed.
        bool isLocal = rest[0].LocalPath is not null;
        if (CommonOptions.ImageOf(Spec) == input.Ref || tops.Any(IsWrittenTo) || (isLocal && input.Executable
            && files.Any(file => file.LocalPath is { } path
                && FileCalls.Stat(path, follow: false) is not { IsExecutable: true })))
        {
            return null;
        }

        // Mounts of single files leave their folders real, so that a program can put an index beside them.
        if (sharing.MayMount && _mounts + rest.Length <= (rest.Length == 1 ? MaxMounts : MaxFileMounts)
            && rest.All(file => IsNameable(workspace.PathOf(file.Target)) && IsNameable(file.LocalPath ?? "")))
        {
            return InputForm.Mount;
        }

        if ((!isLocal || (rest[0].MountSource is { } source && IsNameable(source))) && MayMountWhole(files, tops))
        {
            return InputForm.WholeMount;
        }

        return IsLinkable(files) && (store.LinksOwnInputs || !rest.Any(MayUnlock)) ? InputForm.SymbolicLink : null;
    }

    // 'cp -r' copies a link, and 'chmod' follows it, so a script can unlock an original without meaning to.
    private bool MayUnlock(PlannedFile file) =>
        FileCalls.OwnerOf(file.LocalPath!)?.User == FileCalls.OwnerOf(store.Folders.Own)?.User
        && !FileCalls.IsOnReadOnlyMount(file.LocalPath!);

    private bool IsWrittenTo(string top) => RefPath.IsWithin(workspace.OutputDir, top)
        || workspace.Outputs.Select(place => place.WorkPath)
            .Concat((Spec.Checkpoint?.Paths ?? []).Select(workspace.PathOf))
            .Any(path => RefPath.IsWithin(path, top) || RefPath.IsWithin(top, path));

    // A mount would hide another input that lies below it.
    private bool MayMountWhole(IReadOnlyList<PlannedFile> files, string[] tops) =>
        sharing.MayMount && _mounts + tops.Length <= MaxMounts && tops.All(IsNameable)
        && !tops.Select(top => Path.GetRelativePath(workspace.WorkingDir, top)).Any(top => plans.Any(other =>
            !ReferenceEquals(other, files) && other.Any(file => RefPath.IsWithin(file.Target, top))));

    // Container runtimes split a mount's description at these characters.
    private bool IsNameable(string path) =>
        !EnvironmentOptions.HasContainer(Spec) || !path.AsSpan().ContainsAny(':', ',');
}
