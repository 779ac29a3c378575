using System.Text.RegularExpressions;
using Swarm.Agent.Wire;
using Swarm.Core.Views;
using Swarm.Protocol;
using Swarm.UnitTests.Architecture;
using Xunit;
using PeerEnvelope = Swarm.Protocol.V1.PeerEnvelope;

namespace Swarm.UnitTests.Core.Verification;

/// <summary>
/// The corpus holds the shortest rejected message for each reason, and each must still be rejected for that reason.
/// <c>SWARM_REWRITE=1</c> regenerates it.
/// </summary>
public sealed class FuzzCorpusTests
{
    private const string Corpus = "tests/Swarm.UnitTests/Core/Verification/refused.txt";
    private const int Seeds = 20;

    private static string CorpusPath => Path.Combine(SourceTree.Root, Corpus);

    [Fact]
    public void Corpus_messages_are_rejected_for_their_recorded_reason()
    {
        if (Environment.GetEnvironmentVariable("SWARM_REWRITE") == "1")
        {
            File.WriteAllLines(
                CorpusPath, Collect().Select(kept => $"{Convert.ToBase64String(kept.Value)} {kept.Key}"));
        }

        string[][] corpus = [.. File.ReadLines(CorpusPath).Select(line => line.Split(' ', 2))];

        Assert.True(corpus.Length >= 20, $"{Corpus} is too small to be of use.");
        Assert.All(corpus, kept => Assert.Equal(kept[1], GetRejectionReason(Convert.FromBase64String(kept[0]))));
    }

    private static SortedDictionary<string, byte[]> Collect()
    {
        SortedDictionary<string, byte[]> shortest = new(StringComparer.Ordinal);
        foreach (AgreementMode mode in Enum.GetValues<AgreementMode>())
        {
            for (int seed = 0; seed < Seeds; seed++)
            {
                FuzzTests.FuzzMessages(mode, new Random(seed), bytes =>
                {
                    if (GetRejectionReason(bytes) is { } reason
                        && (!shortest.TryGetValue(reason, out byte[]? kept) || bytes.Length < kept.Length))
                    {
                        shortest[reason] = bytes;
                    }
                });
            }
        }

        return shortest;
    }

    // Masks the numbers and names that vary between messages.
    private static string? GetRejectionReason(byte[] bytes)
    {
        try
        {
            _ = PeerCodec.Decode(WireParser.Parse(PeerEnvelope.Parser, bytes));
            return null;
        }
        catch (FormatException refused)
        {
            return Regex.Replace(refused.Message.ReplaceLineEndings(" "), "'.*'|-?[0-9]+", "_");
        }
    }
}
