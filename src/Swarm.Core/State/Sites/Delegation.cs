using Swarm.Core.Messages;
using Swarm.Core.Primitives;

namespace Swarm.Core.State.Sites;

/// <summary>An attempt that another site holds. That site runs it as a campaign of one activity.</summary>
/// <param name="Id">The id of that campaign. Every gateway derives it, so a repeated offer is harmless.</param>
/// <param name="Site">The site that holds it.</param>
/// <param name="Order">The attempt.</param>
public sealed record Delegation(CampaignId Id, string Site, RunOrder Order)
{
    /// <summary>
    /// The path of an input's file or folder among its provided outputs, unless the input is a whole output.
    /// </summary>
    public const string InputPath = "data";

    private const int HashLength = 32;

    /// <summary>Whether a member of this site could run it.</summary>
    public bool CanRunAtHome { get; init; }

    /// <summary>For a reuse check, the delegation that has the outputs; null if the site need not find them.</summary>
    public CampaignId? EarlierSource { get; init; }

    /// <summary>Whether an id has the form that the delegations of a site have.</summary>
    public static bool IsIdOf(string origin, CampaignId id) =>
        id.Text.Length == origin.Length + 1 + HashLength && id.Text.StartsWith($"{origin}-", StringComparison.Ordinal);

    /// <summary>Whether the delegating site provides an input. The hosting site finds the others itself.</summary>
    public bool Provides(ActivityInput input) => Provides(input, Site);

    /// <summary>The digests of all outside inputs, from those that each site found; none if some are missing.</summary>
    public IReadOnlyList<Digest> MergeOutside(IReadOnlyList<Digest> provided, IReadOnlyList<Digest> found)
    {
        bool[] areProvided = OutsideProvided();
        (Queue<Digest> here, Queue<Digest> there) = (new(provided), new(found));
        return !areProvided.Contains(true) ? found
            : !areProvided.Contains(false) ? provided
            : areProvided.Length >= Provenance.MaxInputs || here.Count != areProvided.Count(one => one)
                || here.Count + there.Count != areProvided.Length ? []
            : [.. areProvided.Select(one => (one ? here : there).Dequeue())];
    }

    /// <summary>For a reuse check, the earlier digests of the outside inputs that one of the sites finds.</summary>
    public IReadOnlyList<Digest> EarlierOutside(bool provided) =>
    [
        .. (Order.Reuse?.Provenance.Inputs ?? []).Zip(OutsideProvided())
            .Where(one => one.Second == provided).Select(one => one.First),
    ];

    /// <summary>The campaign that the other site runs. Retries, limits and dependencies stay with this one.</summary>
    /// <param name="provided">The files of each input that is provided, by its index.</param>
    /// <param name="earlier">The files of the checkpoint, or those that a reuse check adopts; null for none.</param>
    /// <param name="outside">The digests of the outside inputs that are provided.</param>
    /// <exception cref="CampaignInvalidException">The result is invalid.</exception>
    public CampaignGraph ToCampaign(
        IReadOnlyDictionary<int, ProvidedOutputs> provided,
        ProvidedOutputs? earlier = null,
        IReadOnlyList<Digest>? outside = null)
    {
        ActivitySpec spec = Order.Spec;
        if (Order.Reuse is not null)
        {
            Placement placement = Order.Graph.Activities[Order.Activity.Index].Placement;
            spec = spec with { Placement = placement, Resources = new Resources(MilliCores: 1) };
            earlier ??= new ProvidedOutputs(OutputManifest.Empty, null);
        }

        string prefix = spec.Name.StartsWith("input-", StringComparison.Ordinal) ? "data-" : "input-";
        DataRef[] references =
        [
            .. spec.Inputs.Select((input, i) => !provided.ContainsKey(i) ? input.Ref
                : new DataRef.Output($"{prefix}{i}", input.Ref is DataRef.Output { Path: "" } ? "" : InputPath)),
        ];
        ActivitySpec activity = SiteReferences.SeenFrom(Site, SiteReferences.WithInputs(spec, references)) with
        {
            Options = OptionsOf(spec, references),
            After = [],
            Retries = 0,
            RetryPolicy = null,
            IsRepeatable = false,
            IsIntermediate = false,
            Step = null,
            Results = [],
            IsForced = false,
            ReleasesOutputs = false,
            Copies = 0,
            Priority = 0,
            Limits = [],
            GeneratedBy = null,
            Append = 0,
            Declaration = 0,
            Horizon = 0,
            Awaited = [],
            RunsEachTime = false,
            IsCleanUp = false,
            IsUnsigned = false,
            Provided = null,
            Delegated = new DelegatedAttempt(Order.Activity, Order.Attempt)
            {
                IsRepeatable = spec.IsRepeatable,
                CanRunAtHome = CanRunAtHome,
                ProvidedOutside = outside ?? [],
                CheckpointInputs = earlier is null || Order.Reuse is not null ? null : Order.Checkpoint?.Inputs,
                IsCheck = Order.Reuse is not null,
                EarlierOutside = EarlierOutside(provided: false),
                EarlierHost = Order.Reuse?.Provenance.Host,
            },
        };
        ActivitySpec[] placeholders =
        [
            .. earlier is null ? [] : new[] { Placeholder($"{prefix}earlier", earlier) },
            .. provided.OrderBy(one => one.Key).Select(one => Placeholder($"{prefix}{one.Key}", one.Value)),
        ];
        return CampaignGraph.Create(
            Id,
            Order.Graph.Name,
            [.. placeholders, activity],
            [
                .. spec.Inputs.Select(input => input.Ref).OfType<DataRef.Relative>()
                    .SelectMany(bundled => Order.Graph.FilesAt(bundled.Path))
                    .Select(file => file with { Source = "" }).Distinct(),
            ]);
    }

    internal static CampaignId IdOf(string origin, Digest swarm, MemberKey site, ActivityId activity, Attempt attempt)
    {
        Digest hash = new CanonicalBytes("swarm delegation 1").Add(swarm).Add(site)
            .Add(activity.Campaign.Text).Add(activity.Index).Add(attempt.Number).Digest();
        return CampaignId.Parse($"{origin}-{hash.ToString()[..HashLength]}");
    }

    internal static bool Provides(ActivityInput input, string site) =>
        input.Ref is DataRef.Output || (input.Ref is DataRef.At at && at.Place.Site != site);

    private bool[] OutsideProvided() => [.. Order.Spec.Inputs.Where(Provenance.IsOutside).Select(one => Provides(one))];

    private static ActivitySpec Placeholder(string name, ProvidedOutputs files) => new()
    {
        Name = name,
        Plugin = "provided",
        OutputPatterns = [new OutputPattern("*", IsOptional: true)],
        Provided = files,
    };

    // The option that names a container's image follows that input to its new reference.
    private static IReadOnlyDictionary<string, string> OptionsOf(ActivitySpec spec, DataRef[] references)
    {
        if (CommonOptions.ImageOf(spec) is not { } image)
        {
            return spec.Options;
        }

        DataRef there = references[spec.Inputs.Index().First(one => one.Item.Ref == image).Index];
        return new Dictionary<string, string>(spec.Options, StringComparer.Ordinal)
        {
            [CommonOptions.Container] = $"{there}",
        };
    }
}
