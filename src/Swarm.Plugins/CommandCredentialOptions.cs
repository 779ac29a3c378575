namespace Swarm.Plugins;

/// <summary>The variables with which a storage command logs in below a URL, for some campaign owners.</summary>
public sealed record CommandCredentialOptions
{
    /// <summary>
    /// The URL below which it applies, such as <c>davs://host/data</c>, or <c>irods:///</c> for all URLs without a
    /// host. Required.
    /// </summary>
    public string Prefix { get; init; } = "";

    /// <summary>Who may use it: user names, <c>@GROUP</c>, or <c>*</c> for every user. Required.</summary>
    public IReadOnlyList<string> Owners { get; init; } = [];

    /// <summary>Variables that are no secrets, such as <c>X509_USER_PROXY=/etc/swarm/proxy</c>. Default none.</summary>
    public IReadOnlyList<string> Variables { get; init; } = [];

    /// <summary>The variable that gets the secret, such as <c>BEARER_TOKEN</c>. Default none.</summary>
    public string? SecretVariable { get; init; }

    /// <summary>The file with that secret, readable by its owner only. Default none.</summary>
    public string? SecretFile { get; init; }
}
