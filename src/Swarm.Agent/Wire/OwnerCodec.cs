using Google.Protobuf;
using Swarm.Core.Authorisation;
using V1 = Swarm.Protocol.V1;

namespace Swarm.Agent.Wire;

/// <summary>Encodes and decodes campaign owners, requesters and authorisation policies.</summary>
internal static class OwnerCodec
{
    private const int MaxGroups = 64;
    private const int MaxRules = 1_000;

    internal static V1.CampaignOwner? Write(CampaignOwner owner)
    {
        if (!owner.IsNamed)
        {
            return null;
        }

        V1.CampaignOwner wire = new() { Name = owner.Name };
        wire.Groups.AddRange(owner.Groups);
        wire.Proof = owner.Proof is { } proof ? Write(proof) : null;
        return wire;
    }

    /// <summary>Decodes an owner.</summary>
    /// <exception cref="FormatException">The message is invalid.</exception>
    internal static CampaignOwner Read(V1.CampaignOwner? wire) =>
        wire is null ? CampaignOwner.Anonymous
        : AgentId.TryParse(wire.Name, out _) && wire.Groups.Count <= MaxGroups
            ? new CampaignOwner(wire.Name, [.. wire.Groups]) { Proof = wire.Proof is { } proof ? Read(proof) : null }
            : throw new FormatException("the owner of a campaign has no name, or too many groups");

    /// <summary>Decodes the owner of a campaign, who may be a user of another site.</summary>
    /// <exception cref="FormatException">The message is invalid.</exception>
    internal static CampaignOwner ReadSubmitter(V1.CampaignOwner? wire) =>
        wire is { Groups: [] or [CampaignOwner.Sandboxed], Proof: { } proof } && SiteNames.IsOwner(wire.Name)
            ? new CampaignOwner(wire.Name, [.. wire.Groups]) { Proof = Read(proof) } : Read(wire);

    internal static V1.PoolEntry.Types.Asker? Write(Requester asker) => asker == Requester.Local ? null
        : new V1.PoolEntry.Types.Asker { Who = Write(asker.User), AtMicros = asker.AtMicros };

    /// <summary>Decodes a requester.</summary>
    /// <exception cref="FormatException">The message is invalid.</exception>
    internal static Requester Read(V1.PoolEntry.Types.Asker? wire) =>
        wire is null ? Requester.Local : new Requester(Read(wire.Who), WireCheck.NonNegative(wire.AtMicros, "a time"));

    internal static V1.OwnerProof Write(OwnerProof proof)
    {
        V1.OwnerProof wire = new() { Signature = UnsafeByteOperations.UnsafeWrap(proof.Signature) };
        wire.Certificates.AddRange(proof.Certificates.Select(one => UnsafeByteOperations.UnsafeWrap(one)));
        return wire;
    }

    /// <summary>Decodes an owner proof.</summary>
    /// <exception cref="FormatException">The message is invalid.</exception>
    internal static OwnerProof Read(V1.OwnerProof wire) =>
        wire.Certificates.Count is > 0 and <= OwnerProof.MaxCertificates
            && wire.Certificates.All(one => one.Length is > 0 and <= OwnerProof.MaxCertificateBytes)
                ? new OwnerProof([.. wire.Certificates.Select(one => one.Memory)], WireCheck.Signature(wire.Signature))
                : throw new FormatException("a proof has one to three certificates of at most 4096 bytes");

    internal static V1.Allowance Write(AllowPolicy allowance)
    {
        V1.Allowance wire = new();
        wire.Rules.AddRange(allowance.Rules.Select(Write));
        return wire;
    }

    // An agent without a policy allows only the swarm's founders.
    internal static AllowPolicy Read(V1.Allowance? wire) =>
        wire is null ? AllowPolicy.Founders
        : wire.Rules.Count <= MaxRules ? new AllowPolicy([.. wire.Rules.Select(Read)])
        : throw new FormatException($"an agent's 'allow' has {wire.Rules.Count} rules, which is too many");

    private static V1.AllowRule Write(AllowRule rule)
    {
        V1.AllowRule wire = new()
        {
            MilliCores = rule.MilliCores,
            MemoryBytes = rule.MemoryBytes,
            MaxMicros = rule.MaxMicros,
            KeptBytes = rule.KeptBytes,
        };
        wire.Owners.AddRange(rule.Owners);
        wire.Plugins.AddRange(rule.Plugins);
        wire.Executables.AddRange(rule.Executables);
        wire.Data.AddRange(rule.Data);
        return wire;
    }

    private static AllowRule Read(V1.AllowRule wire) => new([.. wire.Owners])
    {
        Plugins = [.. wire.Plugins],
        Executables = [.. wire.Executables],
        Data = [.. wire.Data],
        MilliCores = WireCheck.NonNegative(wire.MilliCores, "a number of cores"),
        MemoryBytes = WireCheck.NonNegative(wire.MemoryBytes, "an amount of memory"),
        MaxMicros = WireCheck.NonNegative(wire.MaxMicros, "a time limit"),
        KeptBytes = WireCheck.NonNegative(wire.KeptBytes, "an amount of outputs"),
    };
}
