namespace Swarm.Lab.Backends.Daemons;

/// <summary>One host of an inventory.</summary>
/// <param name="Ssh">The destination for ssh, as <c>host</c> or <c>user@host</c>.</param>
/// <param name="Port">The port of its sshd; null for ssh's default.</param>
/// <param name="Address">The IP address at which the other hosts reach it.</param>
/// <param name="Site">The site whose agents it runs; null if hosts are not assigned to sites.</param>
internal sealed record InventoryHost(string Ssh, int? Port, string Address, string? Site);
