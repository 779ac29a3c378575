namespace Swarm.Agent.Configuration;

/// <summary>How the agent reaches the images of a registry, or some of them.</summary>
public sealed record RegistryOptions
{
    /// <summary>The images that it is for: <c>HOST</c>, <c>HOST:PORT</c> or <c>HOST/PATH</c>. Required.</summary>
    public string Prefix { get; init; } = "";

    /// <summary>
    /// Whose activities it is for: user names, <c>@GROUP</c>, or <c>*</c> for every user. Required with a password;
    /// otherwise the default is everybody.
    /// </summary>
    public IReadOnlyList<string> Owners { get; init; } = [];

    /// <summary>The user name at the registry. Default none.</summary>
    public string? User { get; init; }

    /// <summary>The file with that user's password or token, readable by its owner only. Default none.</summary>
    public string? PasswordFile { get; init; }

    /// <summary>Whether plain HTTP and unverified certificates are accepted. Default false.</summary>
    public bool Insecure { get; init; }
}
