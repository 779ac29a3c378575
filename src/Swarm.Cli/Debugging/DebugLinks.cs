namespace Swarm.Cli.Debugging;

/// <summary>Makes paths such as <c>@outputdir/x</c> work in a recreated attempt's scripts, as an agent does.</summary>
internal static class DebugLinks
{
    private const int MaxScripts = 256;
    private const int MaxScriptBytes = 256 << 10;

    private static readonly string[] s_scriptTypes = [".sh", ".bash", ".py", ".R", ".r", ".pl", ".jl", ".rb", ".awk"];

    /// <summary>Links the folders that the activity mentions, and copies the inputs that it names there.</summary>
    internal static void Provide(AttemptSetup attempt, CancellationToken cancellationToken)
    {
        string text = string.Join(
            '\n', attempt.Spec.Arguments.Concat(attempt.Spec.Environment.Values).Concat(ScriptsIn(attempt.WorkingDir)));
        (string, string)[] folders =
            [("@agentdir", attempt.AgentDir), ("@workingdir", attempt.WorkingDir), ("@outputdir", attempt.OutputDir)];
        foreach ((string staged, string path) in attempt.Inputs.SelectMany(input => input.AgentDirPaths))
        {
            (string source, string target) = (Path.Join(attempt.WorkingDir, staged), Path.Join(attempt.AgentDir, path));
            if (text.Contains($"@agentdir/{path.Split('/')[0]}", StringComparison.Ordinal)
                && Path.Exists(source) && !Path.Exists(target))
            {
                PrivateCopy.Make(source, target, target, cancellationToken);
            }
        }

        foreach ((string name, string folder) in folders)
        {
            string link = Path.Combine(attempt.WorkingDir, name);
            if (text.Contains(name, StringComparison.Ordinal) && !Path.Exists(link) && !attempt.Outputs.Contains(link))
            {
                File.CreateSymbolicLink(link, Path.GetRelativePath(attempt.WorkingDir, folder));
            }
        }
    }

    private static IEnumerable<string> ScriptsIn(string folder) =>
        new DirectoryInfo(folder).EnumerateFiles("*", SearchOption.AllDirectories)
            .Where(file => file.Length <= MaxScriptBytes
                && (file.UnixFileMode.HasFlag(UnixFileMode.UserExecute) || s_scriptTypes.Contains(file.Extension)))
            .Take(MaxScripts).Select(file => File.ReadAllText(file.FullName)).Where(text => !text.Contains('\0'));
}
