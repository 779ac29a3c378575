namespace Swarm.Sdk.Formats;

/// <summary>Converts documents in other workflow formats to campaigns.</summary>
public interface ICampaignImporter
{
    /// <summary>The format's name.</summary>
    string Format { get; }

    /// <summary>Whether a document appears to be in this format. It may still be invalid.</summary>
    bool Recognizes(ReadOnlyMemory<byte> document);

    /// <summary>Imports a document.</summary>
    /// <param name="document">The document's bytes.</param>
    /// <param name="file">The document's path; relative references are resolved against its folder.</param>
    /// <exception cref="CampaignInvalidException">
    /// The document is invalid; all problems are listed with their positions.
    /// </exception>
    ImportReport Import(ReadOnlyMemory<byte> document, string file);
}
