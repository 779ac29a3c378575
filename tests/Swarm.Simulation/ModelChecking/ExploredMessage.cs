using Swarm.Core.Messages;

namespace Swarm.Simulation.ModelChecking;

/// <summary>A broadcast message, which may arrive at any time or never.</summary>
/// <param name="Id">Its index in the message table.</param>
/// <param name="From">The sender's rank.</param>
/// <param name="Message">The payload.</param>
/// <param name="Group">Shared by messages that count towards one quorum: the votes or changes of a ballot.</param>
/// <param name="Hash">The hash of its contents.</param>
/// <param name="Twin">The hash with the two symmetric members swapped.</param>
internal sealed record ExploredMessage(int Id, int From, PeerMessage Message, string Group, ulong Hash, ulong Twin);
