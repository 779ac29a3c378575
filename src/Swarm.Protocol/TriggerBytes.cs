using Swarm.Model;

namespace Swarm.Protocol;

/// <summary>The size limit and the signed digest of a serialized <see cref="V1.TriggerDefinition"/>.</summary>
internal static class TriggerBytes
{
    /// <summary>The largest definition. Each firing repeats it in one log entry.</summary>
    internal const int MaxBytes = 256 << 10;

    /// <summary>The digest that the owner signs. It cannot be that of a campaign, which never starts with 0.</summary>
    /// <exception cref="SwarmException">The definition is too large.</exception>
    internal static Digest DigestOf(ReadOnlySpan<byte> definition) => definition.Length <= MaxBytes
        ? Digest.Of([.. "\0swarm-trigger-1\n"u8, .. definition])
        : throw new SwarmException(
            ErrorCode.CampaignTooLarge,
            $"the trigger's campaign has {definition.Length >> 10} KiB without its files, and {MaxBytes >> 10} KiB are "
            + "allowed: use fewer activities, or move long scripts into files");
}
