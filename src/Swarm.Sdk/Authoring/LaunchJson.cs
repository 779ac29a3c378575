using System.Text.Json.Serialization;

namespace Swarm.Sdk.Authoring;

/// <summary>The messages between the <c>swarm</c> command and a campaign program.</summary>
[JsonSerializable(typeof(LaunchRequest))]
[JsonSerializable(typeof(CampaignNotice))]
internal sealed partial class LaunchJson : JsonSerializerContext;
