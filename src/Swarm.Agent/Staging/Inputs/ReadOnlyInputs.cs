using Swarm.Agent.Platform;
using Swarm.Agent.Storage.Workspaces;

namespace Swarm.Agent.Staging.Inputs;

/// <summary>Decides how the read-only inputs of one attempt are shared. Sharing must protect the original.</summary>
internal sealed class ReadOnlyInputs(
    Workspace workspace, IReadOnlyList<IReadOnlyList<PlannedFile>> plans, InputSharing sharing, bool copiesInputs)
{
    // Every mount slows the start of each program.
    private const int MaxMounts = 256;

    /// <summary>The ways to place the files of an input.</summary>
    internal enum Method
    {
        /// <summary>As any other input.</summary>
        Usual,

        /// <summary>Symbolic links to local files that the agent's user cannot write.</summary>
        Link,

        /// <summary>A read-only mount of the local original.</summary>
        MountOriginal,

        /// <summary>Hard links to stored content, below a read-only mount.</summary>
        MountStored,
    }

    /// <summary>Chooses the method for an input.</summary>
    /// <param name="input">The input.</param>
    /// <param name="files">Its files.</param>
    /// <param name="tops">The absolute paths of its top files and folders.</param>
    /// <param name="mounts">How many mounts the earlier inputs have.</param>
    internal Method Choose(
        ActivityInput input, IReadOnlyList<PlannedFile> files, IReadOnlyList<string> tops, int mounts)
    {
        if (!input.IsReadOnly || input.IsWritable || sharing == default
            || files.FirstOrDefault(file => !file.IsDirectory) is not { } first
            || IsImage(input) || tops.Any(IsWrittenTo))
        {
            return Method.Usual;
        }

        if (first.LocalPath is null)
        {
            // Without a sandbox or container, the mode of a link keeps all but root from writing.
            bool needsMount = copiesInputs || !sharing.MayLink;
            return needsMount && MayMount(files, tops, mounts) ? Method.MountStored : Method.Usual;
        }

        // The mode of an original is never changed.
        if (input.Executable && files.Any(file => file.LocalPath is { } path
            && FileCalls.Stat(path, follow: false) is not { IsExecutable: true }))
        {
            return Method.Usual;
        }

        return sharing.MayLink && files.All(file => file.IsDirectory || !FileCalls.MayWrite(file.LocalPath!))
            ? Method.Link
            : first.MountSource is { } source && IsNameable(source) && MayMount(files, tops, mounts)
                ? Method.MountOriginal : Method.Usual;
    }

    private bool IsImage(ActivityInput input) => CommonOptions.ImageOf(workspace.Order.Spec) == input.Ref;

    private bool IsWrittenTo(string top) => RefPath.IsWithin(workspace.OutputDir, top)
        || workspace.Outputs.Select(place => place.WorkPath)
            .Concat((workspace.Order.Spec.Checkpoint?.Paths ?? []).Select(workspace.PathOf))
            .Any(path => RefPath.IsWithin(path, top) || RefPath.IsWithin(top, path));

    // A mount would hide another input that lies below it.
    private bool MayMount(IReadOnlyList<PlannedFile> files, IReadOnlyList<string> tops, int mounts) =>
        sharing.MayMount && mounts + tops.Count <= MaxMounts && tops.All(IsNameable)
        && !tops.Select(top => Path.GetRelativePath(workspace.WorkingDir, top)).Any(top => plans.Any(other =>
            !ReferenceEquals(other, files) && other.Any(file => RefPath.IsWithin(file.Target, top))));

    // Container runtimes split a mount's description at these characters.
    private bool IsNameable(string path) =>
        !EnvironmentOptions.HasContainer(workspace.Order.Spec) || !path.AsSpan().ContainsAny(':', ',');
}
