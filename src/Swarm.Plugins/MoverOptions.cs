namespace Swarm.Plugins;

/// <summary>How an agent reaches places outside the swarm.</summary>
public sealed record MoverOptions
{
    /// <summary>How it logs in over ssh, for <c>sftp://</c>.</summary>
    public SshOptions Ssh { get; init; } = new();

    /// <summary>
    /// A file, readable by its owner only, with the password for rsync daemons that want one. Default none. Users who
    /// may run campaigns here can use it, but not read it.
    /// </summary>
    public string? RsyncPasswordFile { get; init; }

    /// <summary>
    /// Programs of the site that move data, and assemblies with an <see cref="IDataMover"/>, by their absolute paths.
    /// Default none. Each makes an agent reach the places of its schemes, such as <c>git://</c>; a program is started
    /// for every transfer.
    /// </summary>
    public IReadOnlyList<string> Programs { get; init; } = [];

    /// <summary>Its access to Globus, for <c>globus://</c>.</summary>
    public GlobusOptions Globus { get; init; } = new();

    /// <summary>Its proxy, and its credentials for <c>https://</c> and <c>http://</c>.</summary>
    public HttpOptions Http { get; init; } = new();

    /// <summary>Its S3 endpoints, for <c>s3://</c>. Default none.</summary>
    public IReadOnlyList<S3Options> S3 { get; init; } = [];
}
