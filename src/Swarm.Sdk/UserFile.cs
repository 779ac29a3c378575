using Swarm.Sdk.Authoring;

namespace Swarm.Sdk;

/// <summary>
/// A file or folder of the machine that submits the campaign. With <c>--local</c> activities read it in place, and
/// cannot change it. Otherwise it is sent to the swarm. It converts to an <see cref="Input"/>.
/// </summary>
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

    /// <summary>Its full path, for the campaign's program to read it. A reference is returned as it is.</summary>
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

    /// <summary>Stages the file under another name.</summary>
    /// <param name="name">A path below the working directory of the activity that reads it.</param>
    public Input As(string name) => ToInput().As(name);

    /// <summary>Gives the reader a private copy; see <see cref="Input.Writable"/>.</summary>
    public Input Writable() => ToInput().Writable();

    /// <summary>The file as an input, staged under its name.</summary>
    public Input ToInput() => IsReference ? new Input(_path) : new Input(UserFiles.ReferenceTo(_path), Name);

    /// <summary>The file as an input, staged under its name.</summary>
    public static implicit operator Input(UserFile file) => file.ToInput();

    /// <summary>Its reference. Dispatch refuses that in a plain script, which would not read the file.</summary>
    public override string ToString() => ToInput().Reference;
}
