using System.Text.Json;
using System.Text.Json.Serialization;

namespace Swarm.Plugins.Program;

/// <summary>The stored handle by which a program plugin's attempt is found after an agent restart.</summary>
/// <param name="Campaign">The campaign's id.</param>
/// <param name="Activity">The activity's name.</param>
/// <param name="Attempt">The attempt number.</param>
/// <param name="Handle">The program's own handle; null if it reported none.</param>
internal sealed record ProgramJob(string Campaign, string Activity, int Attempt, string? Handle = null)
{
    internal static ProgramJob Of(ActivityContext context) =>
        new(context.Id.Campaign.Text, context.Spec.Name, context.Attempt.Number);

    /// <summary>Parses the output of <see cref="Write"/>; null for any other text.</summary>
    internal static ProgramJob? Read(string text)
    {
        try
        {
            return JsonSerializer.Deserialize(text, ProgramJobJson.Default.ProgramJob);
        }
        catch (JsonException)
        {
            return null;
        }
    }

    /// <summary>Serializes the handle for the agent to store.</summary>
    internal string Write() => JsonSerializer.Serialize(this, ProgramJobJson.Default.ProgramJob);
}

[JsonSerializable(typeof(ProgramJob))]
internal sealed partial class ProgramJobJson : JsonSerializerContext;
