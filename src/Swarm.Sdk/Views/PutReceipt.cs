namespace Swarm.Sdk.Views;

/// <summary>The result of an upload.</summary>
/// <param name="Digest">The digest by which the content can be fetched.</param>
/// <param name="SizeBytes">The content's size.</param>
/// <param name="Warning">
/// Empty if the content is durable; otherwise a sentence that names the only machine that holds it.
/// </param>
public sealed record PutReceipt(Digest Digest, long SizeBytes, string Warning);
