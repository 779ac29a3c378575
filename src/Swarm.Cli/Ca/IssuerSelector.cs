namespace Swarm.Cli.Ca;

/// <summary>Selects a certificate issuer.</summary>
/// <param name="Folder">The CA folder, or null.</param>
/// <param name="Agent">An agent on this host with an issuer grant, or null.</param>
/// <param name="OnlyAuthority">Whether it must be the CA itself.</param>
internal sealed record IssuerSelector(string? Folder, string? Agent, bool OnlyAuthority);
