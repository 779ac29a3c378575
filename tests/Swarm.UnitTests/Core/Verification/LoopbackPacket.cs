using Swarm.Core.Messages;
using Swarm.Core.Primitives;
using Swarm.Model;

namespace Swarm.UnitTests.Core.Verification;

/// <summary>A peer message in flight.</summary>
/// <param name="From">The member whose link carries it.</param>
/// <param name="To">The recipient.</param>
/// <param name="Message">The payload.</param>
internal sealed record LoopbackPacket(MemberKey From, AgentId To, PeerMessage Message);
