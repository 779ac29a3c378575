using Swarm.Agent.Platform;
using Swarm.Agent.Staging.Outputs;
using Swarm.Agent.Storage.Workspaces;

namespace Swarm.Agent.Execution.Processes;

/// <summary>Recognises the outputs of an attempt among the files that a process has open.</summary>
/// <param name="Folder">The folder from which the <paramref name="Globs"/> start.</param>
/// <param name="Streams">The outputs that are standard streams.</param>
internal sealed record OutputPaths(
    IReadOnlyList<string> Declared, string Folder, IReadOnlyList<string> Globs, IReadOnlyList<string> Streams)
{
    internal static OutputPaths Of(Workspace workspace)
    {
        ActivitySpec spec = workspace.Order.Spec;
        return new OutputPaths(
            [.. workspace.Outputs.Select(place => place.WorkPath)],
            workspace.OutputDir,
            [.. spec.OutputPatterns.Select(pattern => pattern.Glob)],
            [.. new[] { spec.StandardOutput, spec.StandardError }.OfType<string>().Select(workspace.PathOf)]);
    }

    internal BackgroundWriters WritersIn(string runFolder, TimeProvider time) =>
        new(runFolder, real => Contains(runFolder, real), time)
        {
            Streams = () => Streams.Select(FileCalls.RealPath).OfType<string>(),
        };

    private bool Contains(string runFolder, string real)
    {
        string root = FileCalls.RealPath(runFolder) ?? runFolder;
        if (!RefPath.IsWithin(real, root))
        {
            return false;
        }

        string path = runFolder + real[root.Length..];
        return Declared.Any(one => FileCalls.RealPath(one) is { } output && RefPath.IsWithin(real, output))
            || (RefPath.IsWithin(path, Folder)
                && Globs.Any(glob => new OutputGlob(glob).Covers(Path.GetRelativePath(Folder, path))));
    }
}
