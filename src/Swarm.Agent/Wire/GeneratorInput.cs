using Swarm.Protocol;

namespace Swarm.Agent.Wire;

/// <summary>The formats and limits of what a generator reads and reports.</summary>
internal static class GeneratorInput
{
    /// <summary>The most bytes of the file that it reads.</summary>
    internal const int MaxBytes = ExpansionCodec.MaxResultBytes;

    /// <summary>The most bytes of its compressed result.</summary>
    internal const int MaxCompressedBytes = ExpansionCodec.MaxCompressedBytes;

    /// <summary>A result as agents will read it from the log; null if it is too large for that.</summary>
    internal static ExpansionResult? AsLogged(ExpansionResult result) => ExpansionCodec.AsLogged(result);

    /// <summary>Parses a sub-campaign file.</summary>
    /// <exception cref="SwarmException">It is malformed.</exception>
    internal static SubCampaign Parse(string text)
    {
        try
        {
            return SubCampaignFile.Parse(text);
        }
        catch (CampaignInvalidException invalid)
        {
            throw Expander.Refusal(invalid);
        }
    }
}
