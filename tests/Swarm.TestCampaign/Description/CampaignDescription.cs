using System.Text.Json;
using System.Text.Json.Serialization;

namespace Swarm.TestCampaign;

/// <summary>A campaign as data, so that a test can generate it without compiling it.</summary>
/// <param name="Steps">Each comes after those that it names.</param>
/// <param name="Outside">A folder outside the swarm, which commands find in <c>OUTSIDE</c>.</param>
internal sealed record CampaignDescription(IReadOnlyList<Step> Steps, string Outside)
{
    private static readonly JsonSerializerOptions s_json = new()
    {
        DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingDefault,
    };

    internal static CampaignDescription Parse(string json) =>
        JsonSerializer.Deserialize<CampaignDescription>(json, s_json)!;

    internal string ToJson() => JsonSerializer.Serialize(this, s_json);
}
