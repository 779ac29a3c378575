namespace Swarm.Plugins;

/// <summary>An S3 endpoint, and the credentials with which some campaign owners may use it.</summary>
public sealed record S3Options
{
    /// <summary>The URL of the service, such as <c>https://s3.example.org</c>. Required, also for AWS.</summary>
    public string Endpoint { get; init; } = "";

    /// <summary>Who may use it: user names, <c>@GROUP</c>, or <c>*</c> for every user. Required.</summary>
    public IReadOnlyList<string> Owners { get; init; } = [];

    /// <summary>
    /// The references that it serves: <c>s3://bucket</c> or <c>s3://bucket/folder</c>. The longest matching prefix
    /// applies. Default: all buckets.
    /// </summary>
    public string Prefix { get; init; } = "s3://";

    /// <summary>The region for which requests are signed. Default <c>us-east-1</c>.</summary>
    public string Region { get; init; } = "us-east-1";

    /// <summary>Whether the bucket is part of the path, not of the host name. Default true.</summary>
    public bool PathStyle { get; init; } = true;

    /// <summary>The access key id. Default none: requests are anonymous.</summary>
    public string? AccessKeyId { get; init; }

    /// <summary>The file with the secret key, readable by its owner only. Default none.</summary>
    public string? SecretKeyFile { get; init; }

    /// <summary>
    /// The file with the session token of temporary credentials. Default none. The files of keys and tokens are read
    /// for each request, but a new access key id needs a restart of the agent.
    /// </summary>
    public string? SessionTokenFile { get; init; }

    /// <summary>
    /// Whether to use the AWS SDK's own search for credentials instead of a key: environment variables, profiles and
    /// the instance metadata service. Default false. Select a profile with the agent's <c>AWS_PROFILE</c>. To assume a
    /// role, the SDK contacts AWS's token service through the proxy of the agent's variables. Web identities and single
    /// sign-on are untested.
    /// </summary>
    public bool AmbientCredentials { get; init; }

    /// <summary>
    /// A <c>credentials.conf</c> of Pegasus, readable by its owner only. The entry then serves references of the form
    /// <c>s3://USER@SITE/BUCKET/KEY</c>, with that file's endpoints and keys. Default none.
    /// </summary>
    public string? PegasusCredentialsFile { get; init; }

    /// <summary>Whether the key's account accepts the charges of requester-pays buckets. Default false.</summary>
    public bool RequesterPays { get; init; }

    /// <summary>Larger files are uploaded in parts of this size, 5 MiB to 5 GiB. Default 64 MiB.</summary>
    public long PartBytes { get; init; } = 64 << 20;
}
