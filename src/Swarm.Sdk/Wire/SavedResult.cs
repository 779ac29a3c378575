using System.Text.Json.Serialization;
using Swarm.Sdk.Views;

namespace Swarm.Sdk.Wire;

/// <summary>A line of a <see cref="ResultRecord"/>.</summary>
/// <param name="Path">The file's path in the results folder.</param>
/// <param name="SizeBytes">Its size when it was saved.</param>
/// <param name="Sha256">Its digest then.</param>
/// <param name="Campaign">The name of the campaign, which all its runs share.</param>
/// <param name="Run">The id of the run that saved it.</param>
/// <param name="Submitted">When that run was submitted. Two swarms may have runs of one id.</param>
/// <param name="Activity">The name of the activity that made it.</param>
/// <param name="Attempt">The attempt that made it; 0 if that is not known.</param>
internal sealed record SavedResult(
    string Path, long SizeBytes, string Sha256, string Campaign, string Run, DateTimeOffset Submitted, string Activity,
    int Attempt)
{
    internal static SavedResult Of(OutputFile file, CampaignSummary run, string activity, int attempt) =>
        new(file.Path, file.SizeBytes, $"{file.Digest}", run.Name, run.Id, run.Submitted, activity, attempt);

    internal bool IsOf(CampaignSummary run) => Run == run.Id && Submitted == run.Submitted;

    internal OutputFile ToFile() =>
        new(Path, SizeBytes, Digest.TryParse(Sha256, out Digest digest) ? digest : default, false);
}

[JsonSourceGenerationOptions(
    PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase,
    RespectNullableAnnotations = true,
    RespectRequiredConstructorParameters = true)]
[JsonSerializable(typeof(SavedResult))]
internal sealed partial class SavedResultJson : JsonSerializerContext;
