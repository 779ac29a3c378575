using System.Text;
using Swarm.Model;

namespace Swarm.Cli.Campaign;

/// <summary>
/// Remembers where <c>dotnet run</c> compiled a campaign file, so that an unchanged one is started directly. That saves
/// the time in which <c>dotnet run</c> finds that it has nothing to build.
/// </summary>
/// <param name="record">The file that holds the fingerprint of the sources, the program's path, and its stamp.</param>
/// <param name="sources">The fingerprint of the sources, taken before they are compiled.</param>
internal sealed class CompiledProgram(string record, string sources)
{
    // What MSBuild and NuGet read from a file's folder and from those above it.
    private static readonly string[] s_buildFiles =
    [
        "global.json", "Directory.Build.props", "Directory.Build.targets", "Directory.Build.rsp",
        "Directory.Packages.props", "MSBuild.rsp", "nuget.config", "NuGet.config", "NuGet.Config",
    ];

    /// <summary>The record of a campaign file; null if only <c>dotnet run</c> knows what the file depends on.</summary>
    internal static CompiledProgram? Of(string file, string folder, IEnumerable<string> buildArguments)
    {
        string source = File.ReadAllText(file);
        string beside = Path.GetDirectoryName(file)!;
        bool hasLaunchProfile = File.Exists(Path.ChangeExtension(file, ".run.json"))
            || File.Exists(Path.Combine(beside, "Properties", "launchSettings.json"));
        if (hasLaunchProfile
            || source.Split('\n').Any(line => line.TrimStart().StartsWith("#:", StringComparison.Ordinal)))
        {
            return null;
        }

        List<string> inputs = [source, StampOf(file), .. buildArguments];
        for (string? above = beside; above is not null; above = Path.GetDirectoryName(above))
        {
            inputs.AddRange(s_buildFiles.Select(name => StampOf(Path.Combine(above, name))));
        }

        return new CompiledProgram(Path.Combine(folder, HashOf(file)), HashOf(string.Join('\0', inputs)));
    }

    /// <summary>The compiled program; null if it or its sources have changed, or it is not known.</summary>
    internal string? Find()
    {
        try
        {
            return File.Exists(record) && File.ReadAllLines(record) is [string known, string program, string stamp]
                && known == sources && stamp.Length > 0 && stamp == StampOf(program) ? program : null;
        }
        catch (Exception unreadable) when (unreadable is IOException or UnauthorizedAccessException)
        {
            return null;
        }
    }

    /// <summary>Records the program that was compiled from the sources, if the record can be written.</summary>
    internal void Remember(string program)
    {
        try
        {
            if (Path.IsPathRooted(program) && Path.GetExtension(program) == ".dll")
            {
                Directory.CreateDirectory(
                    Path.GetDirectoryName(record)!,
                    UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.UserExecute);
                File.WriteAllLines(record, [sources, program, StampOf(program)]);
            }
        }
        catch (Exception refused) when (refused is IOException or UnauthorizedAccessException)
        {
            // The next run goes through 'dotnet run' again.
        }
    }

    // A link counts as its target. Empty if there is no such file.
    private static string StampOf(string path)
    {
        FileInfo file = new(path);
        file = file.Exists ? (FileInfo?)file.ResolveLinkTarget(returnFinalTarget: true) ?? file : file;
        return file.Exists ? $"{file.Length} {file.LastWriteTimeUtc.Ticks}" : "";
    }

    private static string HashOf(string text) => Digest.Of(Encoding.UTF8.GetBytes(text)).ToString();
}
