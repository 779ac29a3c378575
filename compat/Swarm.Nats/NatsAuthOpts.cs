namespace Swarm.Nats;

/// <summary>The client's credentials. A user or token in the URL overrides them.</summary>
[Obsolete("Use NATS.Client.Core.NatsAuthOpts.", DiagnosticId = "SWARM0001")]
public sealed record NatsAuthOpts
{
    /// <summary>No credentials other than the TLS client certificate.</summary>
    public static NatsAuthOpts None { get; } = new();

    /// <summary>
    /// The user name, with <see cref="Password"/>. Leave it null if the server maps certificates to users.
    /// </summary>
    public string? Username { get; init; }

    /// <summary>The user's password.</summary>
    public string? Password { get; init; }

    /// <summary>A shared secret instead of a user.</summary>
    public string? Token { get; init; }

    /// <summary>Omits secrets, so that the options can be logged.</summary>
    public override string ToString() => Token is not null ? "token" : Username ?? "none";
}
