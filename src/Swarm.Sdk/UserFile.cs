using Swarm.Sdk.Authoring;

namespace Swarm.Sdk;

/// <summary>
/// A file or folder of the machine that submits the campaign. With <c>--local</c> the agent reads it where it
/// is. Otherwise it is sent to the swarm. It converts to an <see cref="Input"/>.
/// </summary>
/// <remarks>
/// With <c>--local</c>, editing or touching the file after the campaign has begun to read it fails its readers, also in
/// a retry; use <c>--resume</c>. A file cannot change during an open campaign either, so give each version its own
/// name. If a script names files of the same name from two folders, all files of the second folder go to a numbered
/// folder such as <c>in/2</c>.
/// </remarks>
public sealed class UserFile
{
    private readonly string _path;

    /// <summary>Names a file.</summary>
    /// <param name="path">
    /// Its path; a relative one starts at the current folder. A reference such as <c>hpc://data/x</c> or a URL stays
    /// what it is.
    /// </param>
    public UserFile(string path)
        : this(path, Environment.CurrentDirectory)
    {
    }

    internal UserFile(string path, string folder)
    {
        IsReference = path.Contains("://", StringComparison.Ordinal);
        _path = IsReference || path.Length == 0 ? path : UserFiles.FullPathOf(path, folder);
    }

    /// <summary>Its full path, or a reference as it is. Inside a function, the path of the staged file.</summary>
    /// <exception cref="CampaignInvalidException">It is the value of a parameter that is missing or wrong.</exception>
    public string Path
    {
        get
        {
            Parameter?.RequireValid();
            return _path;
        }
    }

    /// <summary>The last segment of its path.</summary>
    public string Name => IsReference && Campaign.Read(_path) is { } data ? data.BaseName : RefPath.BaseName(_path);

    internal bool IsReference { get; }

    internal bool Exists => IsReference || System.IO.Path.Exists(_path);

    /// <summary>The parameters, if this stands in for one of them that is missing or wrong.</summary>
    internal ParameterSet? Parameter { get; init; }

    /// <summary>Whether a function has got it.</summary>
    internal bool IsStaged { get; init; }

    private string[]? Suffixes { get; init; }

    /// <summary>The same file with companions, such as an index, which every reader finds beside it.</summary>
    /// <param name="suffixes">
    /// What follows its name: <c>.bai</c> for <c>x.bam.bai</c>. Each leading <c>^</c> removes one extension first, so
    /// <c>^.bai</c> means <c>x.bai</c>.
    /// </param>
    /// <exception cref="SwarmException">A suffix has a '/', or this is a URL with a query or a digest.</exception>
    public UserFile WithCompanions(params string[] suffixes) =>
        suffixes.Any(suffix => suffix.Contains('/')) || (IsReference && _path.AsSpan().ContainsAny('?', '#'))
            ? throw new SwarmException(
                ErrorCode.CampaignInvalid,
                $"The companions of '{Printable.Of(Name)}' cannot be named by these suffixes. Use suffixes without '/' "
                + "and a reference without '?' or '#', or place each file with .As(name).")
            : new UserFile(_path, "") { Parameter = Parameter, Suffixes = [.. Suffixes ?? [], .. suffixes] };

    /// <summary>Stages the file under another name.</summary>
    /// <param name="name">A path below the working directory of the activity that reads it.</param>
    public Input As(string name) => ToInput().As(name);

    /// <summary>Shares the file instead of copying it; see <see cref="Input.ReadOnly"/>.</summary>
    public Input ReadOnly() => ToInput().ReadOnly() with { IsNameImplied = true };

    /// <summary>Gives the reader a private copy; see <see cref="Input.Writable"/>.</summary>
    public Input Writable() => ToInput().Writable();

    /// <summary>The file as an input, staged under its name.</summary>
    public Input ToInput() =>
        new(IsReference ? _path : UserFiles.ReferenceTo(_path), IsReference ? null : Name)
        {
            CompanionSuffixes = Suffixes,
        };

    /// <summary>The file as an input, staged under its name.</summary>
    public static implicit operator Input(UserFile file) => file.ToInput();

    /// <summary>Its reference. Dispatch refuses that in a plain script, which would not read the file.</summary>
    public override string ToString() => IsStaged ? _path : ToInput().Reference;
}
