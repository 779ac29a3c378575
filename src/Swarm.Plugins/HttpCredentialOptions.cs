namespace Swarm.Plugins;

/// <summary>A token, or a user and password, that some campaign owners may use below a URL.</summary>
public sealed record HttpCredentialOptions
{
    /// <summary>The URL below which it is sent, such as <c>https://host/project/</c>. Required.</summary>
    public string Prefix { get; init; } = "";

    /// <summary>Who may use it: user names, <c>@GROUP</c>, or <c>*</c> for every user. Required.</summary>
    public IReadOnlyList<string> Owners { get; init; } = [];

    /// <summary>The file with a bearer token, readable by its owner only. Default none.</summary>
    public string? TokenFile { get; init; }

    /// <summary>A header that carries the bare token instead, such as <c>X-Dataverse-key</c>. Default none.</summary>
    public string? Header { get; init; }

    /// <summary>The user name for Basic authentication. Default none.</summary>
    public string? User { get; init; }

    /// <summary>The file with that user's password, readable by its owner only. Default none.</summary>
    public string? PasswordFile { get; init; }
}
