using System.Text;
using Swarm.Model;
using Swarm.Sdk.Wire;

namespace Swarm.Cli.Pegasus.Runs;

/// <summary>An encoded campaign without the values of the secret variables that its workflow uses.</summary>
/// <param name="Bytes">The campaign, with zeros for those values.</param>
/// <param name="Offsets">Where each variable's value belongs.</param>
/// <param name="Sha256">The digest of the complete campaign.</param>
internal sealed record MaskedCampaign(byte[] Bytes, Dictionary<string, List<int>> Offsets, string Sha256)
{
    /// <summary>Masks a campaign, given the variables that its import has read.</summary>
    internal static MaskedCampaign Of(ReadOnlySpan<byte> campaign, IReadOnlyDictionary<string, string?> variables)
    {
        MaskedCampaign masked = new(campaign.ToArray(), [], $"{Digest.Of(campaign)}");
        foreach ((string name, string? value) in variables.OrderByDescending(one => one.Value?.Length))
        {
            if (value is not { Length: > 0 } || (value[0] == '/' && Path.Exists(value))
                || ExportRedactor.Metadata(name, value) == value)
            {
                continue;
            }

            byte[] secret = Encoding.UTF8.GetBytes(value);
            for (int at = 0, next; (next = masked.Bytes.AsSpan(at).IndexOf(secret)) >= 0; at += secret.Length)
            {
                at += next;
                masked.Bytes.AsSpan(at, secret.Length).Clear();
                masked.Offsets.TryAdd(name, []);
                masked.Offsets[name].Add(at);
            }
        }

        return masked;
    }

    /// <summary>The campaign, with the secrets of the environment.</summary>
    /// <exception cref="FormatException">They are not those of the plan.</exception>
    internal CampaignGraph Restore(Func<string, string?> variable)
    {
        byte[] bytes = [.. Bytes];
        foreach ((string name, List<int> offsets) in Offsets)
        {
            byte[] secret = Encoding.UTF8.GetBytes(variable(name) ?? "");
            offsets.ForEach(at => secret.AsSpan().TryCopyTo(bytes.AsSpan(at)));
        }

        return $"{Digest.Of(bytes)}" == Sha256 ? CampaignBytes.Decode(bytes) : throw new FormatException(
            Offsets.Count == 0 ? "The stored plan is damaged. Plan the workflow again."
                : $"The submit directory stores no secrets. Export {string.Join(" and ", Offsets.Keys)} as for "
                    + "pegasus-plan, or plan the workflow again.");
    }
}
