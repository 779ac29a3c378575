using System.Globalization;
using Swarm.Cli.Pegasus.Runs;

namespace Swarm.Cli.Pegasus.Commands;

/// <summary>The folders that the options of <c>pegasus-plan</c> select.</summary>
internal sealed class SubmitLayout(ToolArguments given)
{
    private readonly string? _relative = given.Value("relative-submit-dir") ?? given.Value("relative-dir");
    private readonly string _base = Path.Combine(Environment.CurrentDirectory, given.Value("dir") ?? ".");

    internal string Base => SubmitFolder.At(_base).Path;

    /// <summary>The default storage of <c>local</c>: beside the last name in the options, even a dot.</summary>
    internal string DefaultStorage =>
        Path.Join(Path.GetDirectoryName(Path.Join(_base, _relative).TrimEnd('/')) ?? "/", "wf-output");

    /// <summary>The directory that the options name, or else the next <c>USER/pegasus/NAME/runNNNN</c>.</summary>
    /// <param name="name">The workflow's name.</param>
    /// <param name="timestamp">What replaces <c>runNNNN</c>; null for nothing.</param>
    internal SubmitFolder Choose(string name, string? timestamp)
    {
        if (_relative is not null)
        {
            return SubmitFolder.At(Path.Join(_base, _relative));
        }

        string parent = Path.Join(_base, Environment.UserName, "pegasus", name);
        if (timestamp is not null && !Path.Exists(Path.Join(parent, timestamp)))
        {
            return SubmitFolder.At(Path.Join(parent, timestamp));
        }

        int last = (Directory.Exists(parent) ? Directory.GetFileSystemEntries(parent, "run*") : [])
            .Select(run => int.TryParse(Path.GetFileName(run)[3..], CultureInfo.InvariantCulture, out int n) ? n : 0)
            .Append(0).Max();
        return SubmitFolder.At(Path.Join(parent, $"run{last + 1:0000}"));
    }

    /// <summary>Creates the directory; false if another planner has just taken its number.</summary>
    internal bool TryCreate(SubmitFolder folder)
    {
        Directory.CreateDirectory(folder.Path);
        OwnerOnly.CreateFolder(Path.GetDirectoryName(folder.CommandLock)!);
        try
        {
            File.Open(folder.CommandLock, FileMode.CreateNew, FileAccess.Write, FileShare.ReadWrite).Dispose();
            return true;
        }
        catch (IOException) when (File.Exists(folder.CommandLock))
        {
            return _relative is not null;
        }
    }

    /// <summary>Numbers the files of an earlier plan, from which the API would read that plan's end.</summary>
    internal static void KeepEarlier(SubmitFolder folder)
    {
        foreach (string file in Directory.GetFiles(folder.Path, "*" + DagmanLog.Suffix)
            .Concat([folder.In(Braindump.FileName), folder.OutputCatalog]).Where(File.Exists))
        {
            File.Move(
                file, Enumerable.Range(0, int.MaxValue).Select(n => $"{file}.{n:000}").First(n => !Path.Exists(n)));
        }
    }
}
