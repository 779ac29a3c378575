using Swarm.Core.Messages;

namespace Swarm.Core.Local.Appends;

/// <summary>Identifies the purpose of an append, so that only one append per purpose is in flight.</summary>
/// <param name="Purpose">The kind of entry.</param>
/// <param name="Slot">The slot, for decisions.</param>
/// <param name="About">The accused agent, for equivocation proofs; the site, for delegations.</param>
internal readonly record struct AppendKey(AppendPurpose Purpose, Slot Slot = default, AgentId About = default);
