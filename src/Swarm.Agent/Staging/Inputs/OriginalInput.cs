namespace Swarm.Agent.Staging.Inputs;

/// <summary>A file or folder of a trigger that a program reads in place.</summary>
/// <param name="Index">Its position among the activity's inputs.</param>
/// <param name="IsWholeMount">Whether it is one mount, which also shows files that are added later.</param>
internal sealed record OriginalInput(int Index, IReadOnlyList<PlannedFile> Files, bool IsWholeMount)
{
    internal bool IsUnchanged() => Files.All(file => file.LocalPath is null || file.IsSourceUnchanged())
        && (!IsWholeMount || LocalFiles.Walk(Files.First(file => !file.IsDirectory).MountSource!).Count()
            == Files.Count(file => !file.IsDirectory));
}
