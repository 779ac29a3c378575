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

    /// <summary>Whether an id has the form that the delegations of a site have.</summary>
    public static bool IsIdOf(string origin, CampaignId id) =>
        id.Text.Length == origin.Length + 1 + HashLength && id.Text.StartsWith($"{origin}-", StringComparison.Ordinal);

    /// <summary>Whether the delegating site provides an input. The hosting site finds the others itself.</summary>
    public bool Provides(ActivityInput input) =>
        input.Ref is DataRef.Output || (input.Ref is DataRef.At at && at.Place.Site != Site);

    /// <summary>The campaign that the other site runs. Retries, limits and dependencies stay with this one.</summary>
    /// <param name="provided">The files of each input that is provided, by its index.</param>
    /// <exception cref="CampaignInvalidException">The result is invalid.</exception>
    public CampaignGraph ToCampaign(IReadOnlyDictionary<int, ProvidedOutputs> provided)
    {
        ActivitySpec spec = Order.Spec;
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
            Copies = 0,
            Priority = 0,
            Limits = [],
            GeneratedBy = null,
            Provided = null,
        };
        IEnumerable<ActivitySpec> placeholders = provided.OrderBy(one => one.Key).Select(one => new ActivitySpec
        {
            Name = $"{prefix}{one.Key}",
            Plugin = "provided",
            OutputPatterns = [new OutputPattern("*", IsOptional: true)],
            Provided = one.Value,
        });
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
