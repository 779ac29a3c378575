namespace Swarm.Cli.Campaign;

/// <summary>
/// Remembers what <c>dotnet run</c> compiled from a campaign file. An unchanged file is started directly, which saves
/// the time in which <c>dotnet run</c> finds that it has nothing to build. A changed one is always compiled, although
/// <c>dotnet run</c> and MSBuild compare only times.
/// </summary>
internal sealed class CompiledProgram
{
    private readonly string _file;
    private readonly string? _record;
    private readonly IReadOnlyList<string> _buildArguments;
    private readonly CampaignSources _sources;
    private readonly Build? _last;
    private string _id = "";

    /// <summary>Reads the sources of a campaign file, and the record of its last build.</summary>
    /// <param name="file">The campaign file.</param>
    /// <param name="folder">The folder of the records; null if there is none.</param>
    /// <param name="buildArguments">The arguments that <c>dotnet run</c> gets.</param>
    internal CompiledProgram(string file, string? folder, IReadOnlyList<string> buildArguments)
    {
        (_file, _buildArguments) = (file, buildArguments);
        _record = folder is null ? null : Path.Combine(folder, CampaignSources.HashOf(file));
        _sources = CampaignSources.Of(file, buildArguments);
        _last = Read();
    }

    /// <summary>The program to start directly; null if it or its sources have changed, or it is not known.</summary>
    internal string? Find() =>
        !_sources.NeedsDotnetRun && _last is { IsIntact: true } && IsOfSources(_last) ? _last.Program : null;

    /// <summary>
    /// Records that a build begins, and returns its id. With a new id, <c>campaign.targets</c> forces a compilation.
    /// </summary>
    internal string BeginBuild()
    {
        _id = _last is not null && MayContinue(_last) ? _last.Id : Guid.NewGuid().ToString("N");
        Write("");
        return _id;
    }

    /// <summary>Records the program that the build made, unless its sources were edited meanwhile.</summary>
    internal void Remember(string program)
    {
        if (!File.Exists(_file) || CampaignSources.Of(_file, _buildArguments) != _sources)
        {
            // It is unknown which version was compiled, so the next build must not continue this one.
            _id = Guid.NewGuid().ToString("N");
            Write("");
        }
        else if (Path.IsPathRooted(program) && Path.GetExtension(program) == ".dll")
        {
            Write(program);
        }
    }

    // Empty if there is no such file.
    private static string StampOf(string path) => path.Length > 0 && new FileInfo(path) is { Exists: true } file
        ? $"{file.Length} {file.LastWriteTimeUtc.Ticks}" : "";

    private bool IsOfSources(Build build) => build.Own == _sources.Own && build.Others == _sources.Others;

    // 'dotnet run' notices an ordinary edit of the campaign file, and compiles it without MSBuild, which is faster.
    private bool MayContinue(Build last)
    {
        if (IsOfSources(last))
        {
            return last.IsIntact || last.Program.Length == 0;
        }

        return last.IsIntact && last.Others == _sources.Others
            && new FileInfo(_file) is { LinkTarget: null } file && file.LastWriteTimeUtc > last.Recorded;
    }

    private Build? Read()
    {
        try
        {
            return File.Exists(_record)
                && File.ReadAllLines(_record) is [string own, string others, string id, string program, string stamp]
                    ? new Build(
                        own, others, id, program, stamp.Length > 0 && stamp == StampOf(program),
                        File.GetLastWriteTimeUtc(_record))
                    : null;
        }
        catch (Exception unreadable) when (unreadable is IOException or UnauthorizedAccessException)
        {
            return null;
        }
    }

    private void Write(string program)
    {
        if (_record is null)
        {
            return;
        }

        try
        {
            Directory.CreateDirectory(
                Path.GetDirectoryName(_record)!,
                UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.UserExecute);
            File.WriteAllLines(_record, [_sources.Own, _sources.Others, _id, program, StampOf(program)]);
        }
        catch (Exception refused) when (refused is IOException or UnauthorizedAccessException)
        {
            // The next run compiles the file again.
        }
    }

    // Its program is empty until that has reported a campaign, and intact while nothing has overwritten it.
    private sealed record Build(string Own, string Others, string Id, string Program, bool IsIntact, DateTime Recorded);
}
