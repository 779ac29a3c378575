using Swarm.Core.Authorisation;
using Swarm.Core.Primitives;
using Swarm.Core.Views;

namespace Swarm.Core.Messages;

/// <summary>The snapshot form of the values that several parts of the replicated state hold.</summary>
internal static class SnapshotValues
{
    // The forms of a manifest.
    private const int Listed = 0;
    private const int Empty = 1;
    private const int WithContent = 2;

    // The flags of a provenance.
    private const int HasHost = 1;
    private const int IsAtHome = 2;

    internal static SnapshotWriter AddManifest(this SnapshotWriter to, OutputManifest manifest)
    {
        // Most activities of a large campaign have no outputs.
        bool isEmpty = manifest is { Count: 0, TotalBytes: 0, Files.Count: 0 }
            && manifest.Digest == OutputManifest.Empty.Digest;
        if (isEmpty)
        {
            return to.Add(Empty);
        }

        to.Add(manifest.Content is null ? Listed : WithContent).Add(manifest.Digest).Add(manifest.Count)
            .Add(manifest.TotalBytes).AddOptional(manifest.Files, files => to.AddEach(files, file => to.AddFile(file)));
        return manifest.Content is { } content ? to.Add(content) : to;
    }

    internal static OutputManifest Manifest(this SnapshotReader from) => from.Int32() is not Empty and int form
        ? new(from.Digest(), from.Int32(), from.Int64(), from.Optional(() => from.List(from.File)))
        {
            Content = form == WithContent ? from.Bytes().ToArray() : null,
        }
        : OutputManifest.Empty;

    internal static SnapshotWriter AddProvenance(this SnapshotWriter to, Provenance provenance)
    {
        to.AddEach(provenance.Inputs, digest => to.Add(digest))
            .Add((provenance.Host is null ? 0 : HasHost) | (provenance.IsAtHome ? IsAtHome : 0));
        return provenance.Host is { } host ? to.Add(host) : to;
    }

    internal static Provenance Provenance(this SnapshotReader from)
    {
        (IReadOnlyList<Digest> inputs, int flags) = (from.List(from.Digest), from.Int32());
        return new(inputs, (flags & HasHost) != 0 ? from.Digest() : null) { IsAtHome = (flags & IsAtHome) != 0 };
    }

    internal static SnapshotWriter AddVote(this SnapshotWriter to, SignedVote vote) =>
        to.Add(vote.Slot.Epoch).Add(vote.Slot.Bucket).Add(vote.Slot.Number).Add(vote.Ballot).Add((int)vote.Phase)
            .Add(vote.Batch).Add(vote.Voter).Add(vote.Signature.Span);

    internal static SignedVote Vote(this SnapshotReader from) => new(
        new Slot(from.Int64(), from.Int32(), from.Int64()),
        from.Int32(),
        (VotePhase)from.Int32(),
        from.Digest(),
        from.Key(),
        from.Bytes().ToArray());

    internal static SnapshotWriter AddMember(this SnapshotWriter to, Member member) =>
        to.Add(member.Key).Add(member.PublicKey.Bytes).Add(member.Endpoint).AddCapabilities(member.Capabilities);

    internal static Member Member(this SnapshotReader from) =>
        new(from.Key(), new PublicKey(from.Bytes().Span), from.Text(), from.Capabilities());

    // A further bit of an older flag announces the cluster's plugins, so the form is the same without them.
    internal static SnapshotWriter AddCapabilities(this SnapshotWriter to, Capabilities own)
    {
        bool hasCluster = own.ClusterPlugins.Count > 0;
        to.Add(own.Plugins).Add(own.Tags).Add(own.Aliases).Add(own.Resources).Add(own.SpeedPermille)
            .AddEach(own.Allow.Rules, rule => to.AddRule(rule)).Add(own.EndsMicros)
            .Add((own.IgnoresAnyPlace ? 1 : 0) | (hasCluster ? 2 : 0))
            .AddOptional(own.Pilots, pilots => to.Add(pilots.Plugins).Add(pilots.Resources).Add(pilots.LifetimeMicros));
        return hasCluster ? to.Add(own.ClusterPlugins) : to;
    }

    internal static Capabilities Capabilities(this SnapshotReader from)
    {
        Capabilities own = new(from.Texts(), from.Texts(), from.Texts(), from.Resources(), from.Int32())
        {
            Allow = new AllowPolicy(from.List(from.Rule)),
            EndsMicros = from.Int64(),
        };
        long flags = from.Int64();
        own = own with
        {
            IgnoresAnyPlace = (flags & 1) != 0,
            Pilots = from.Optional(() => new PilotOffer(from.Texts(), from.Resources(), from.Int64())),
        };
        return (flags & 2) != 0 ? own with { ClusterPlugins = from.Texts() } : own;
    }

    /// <summary>Writes a view. The members that are in <paramref name="written"/> are only named.</summary>
    internal static SnapshotWriter AddView(this SnapshotWriter to, MemberView view, HashSet<MemberKey> written) =>
        to.Add(view.Epoch)
            .AddEach(view.Members, member => to.AddMemberOnce(member, written))
            .AddEach(view.Barred, agent => to.Add(agent))
            .Add(view.BucketBits);

    internal static MemberView View(this SnapshotReader from, Dictionary<MemberKey, Member> read) => new(
        from.Int64(),
        from.List(() => from.MemberOnce(read)),
        from.List(from.Agent),
        from.UpTo(MemberView.MaxBucketBits));

    internal static SnapshotWriter AddMemberOnce(this SnapshotWriter to, Member member, HashSet<MemberKey> written) =>
        written.Add(member.Key) ? to.Add(true).AddMember(member) : to.Add(false).Add(member.Key);

    internal static Member MemberOnce(this SnapshotReader from, Dictionary<MemberKey, Member> read)
    {
        Member member = from.Flag() ? from.Member() : read[from.Key()];
        return read[member.Key] = member;
    }

    private static SnapshotWriter AddFile(this SnapshotWriter to, OutputFile file) => to.Add(file.Path)
        .Add(file.SizeBytes).Add(file.Digest).Add(file.Executable).Add(file.IsDirectory).Add(file.WriteOrder);

    private static OutputFile File(this SnapshotReader from) =>
        new(from.Text(), from.Int64(), from.Digest(), from.Flag())
        {
            IsDirectory = from.Flag(),
            WriteOrder = from.Int32(),
        };

    private static SnapshotWriter AddRule(this SnapshotWriter to, AllowRule rule) =>
        to.Add(rule.Owners).Add(rule.Plugins).Add(rule.Executables).Add(rule.Data)
            .Add(rule.MilliCores).Add(rule.MemoryBytes).Add(rule.MaxMicros).Add(rule.KeptBytes);

    private static AllowRule Rule(this SnapshotReader from) => new(from.Texts())
    {
        Plugins = from.Texts(),
        Executables = from.Texts(),
        Data = from.Texts(),
        MilliCores = from.Int64(),
        MemoryBytes = from.Int64(),
        MaxMicros = from.Int64(),
        KeptBytes = from.Int64(),
    };
}
