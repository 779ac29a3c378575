namespace Swarm.Plugins;

/// <summary>How an agent reaches external storage.</summary>
public sealed record MoverOptions
{
    /// <summary>The SSH login settings for <c>sftp://</c>.</summary>
    public SshOptions Ssh { get; init; } = new();

    /// <summary>
    /// A file, readable by its owner only, with the password for rsync daemons that require one. Default none. Users
    /// who may run campaigns here can use it, but not read it.
    /// </summary>
    public string? RsyncPasswordFile { get; init; }

    /// <summary>
    /// Absolute paths of the site's own movers: programs, or assemblies with an <see cref="IDataMover"/>. Default none.
    /// Each adds URI schemes, such as <c>git://</c>; a program is started for every transfer.
    /// </summary>
    public IReadOnlyList<string> Programs { get; init; } = [];

    /// <summary>The Globus settings for <c>globus://</c>.</summary>
    public GlobusOptions Globus { get; init; } = new();

    /// <summary>The proxy, and the credentials for <c>https://</c> and <c>http://</c>.</summary>
    public HttpOptions Http { get; init; } = new();

    /// <summary>The S3 endpoints for <c>s3://</c>. Default none.</summary>
    public IReadOnlyList<S3Options> S3 { get; init; } = [];

    /// <summary>The commands for further URL schemes. Default: the presets whose programs are on PATH.</summary>
    public IReadOnlyList<CommandOptions> Commands { get; init; } = [];

    /// <summary>The credentials for those commands. Default: the ones that the agent's account has.</summary>
    public IReadOnlyList<CommandCredentialOptions> CommandCredentials { get; init; } = [];

    /// <summary>The configuration errors, each with its key.</summary>
    internal IEnumerable<string> GetProblems() => Movers.CommandProblems.Of(this);
}
