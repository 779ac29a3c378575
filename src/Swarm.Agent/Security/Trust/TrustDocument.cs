using System.Globalization;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using System.Text.Json;
using System.Text.Json.Serialization;
using Swarm.Agent.Security.Certificates;

namespace Swarm.Agent.Security.Trust;

/// <summary>The signed encoding of a trust list: JSON with the certificates in PEM.</summary>
internal static class TrustDocument
{
    internal static byte[] Write(TrustBundle bundle) => JsonSerializer.SerializeToUtf8Bytes(
        new Document(
            bundle.Swarm,
            bundle.Title,
            bundle.Version,
            bundle.IsThrowaway,
            [.. bundle.Roots.Select(root => root.ExportCertificatePem())],
            [.. bundle.Revocations.Select(Write)],
            bundle.Retired.Count == 0 ? null : [.. bundle.Retired.Select(one => new Former(one.List.Text, one.At))],
            bundle.Saved),
        TrustJson.Default.Document);

    /// <summary>Parses a trust list.</summary>
    /// <exception cref="FormatException">It is malformed.</exception>
    internal static TrustBundle Read(ReadOnlySpan<byte> bytes)
    {
        try
        {
            Document read = JsonSerializer.Deserialize(bytes, TrustJson.Default.Document)
                ?? throw new FormatException("it is empty");
            return read.Roots.Length > 0 && read.Revocations.Length <= TrustBundle.MaxRevocations
                ? new TrustBundle
                {
                    Swarm = read.Swarm,
                    Title = read.Title,
                    Version = read.Version,
                    IsThrowaway = read.Throwaway,
                    Roots = [.. read.Roots.Select(pem => X509Certificate2.CreateFromPem(pem))],
                    Revocations = [.. read.Revocations.Select(Read)],
                    Retired = [.. (read.Retired ?? []).TakeLast(RetiredTrust.MaxCount).Select(Read)],
                    Saved = read.Saved,
                }
                : throw new FormatException("it names no authority, or has too many revocations");
        }
        catch (Exception e) when (e is JsonException or CryptographicException or ArgumentException
            or NullReferenceException)
        {
            throw new FormatException(e.Message, e);
        }
    }

    private static Line Write(Revocation one) => new(
        Principal.NameOf(one.Kind), one.Name, one.Serial, one.At.ToString("O", CultureInfo.InvariantCulture), one.Why,
        one.Spared?.ToArray());

    private static Revocation Read(Line line) => new(
        Principal.KindOf(line.Kind) ?? throw new FormatException($"'{line.Kind}' is not a certificate kind"),
        line.Name,
        line.Serial,
        DateTimeOffset.Parse(line.At, CultureInfo.InvariantCulture),
        line.Why,
        line.Spared);

    private static RetiredTrust Read(Former former) => new(SignedTrust.Parse(former.List), former.At);

    internal sealed record Document(
        string Swarm,
        string Title,
        long Version,
        bool Throwaway,
        string[] Roots,
        Line[] Revocations,
        [property: JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)] Former[]? Retired,
        [property: JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)] SavedAuthority? Saved);

    internal sealed record Former(string List, DateTimeOffset At);

    internal sealed record Line(
        string Kind,
        string Name,
        string? Serial,
        string At,
        string Why,
        [property: JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)] string[]? Spared);
}

[JsonSourceGenerationOptions(JsonSerializerDefaults.Web)]
[JsonSerializable(typeof(TrustDocument.Document))]
[JsonSerializable(typeof(SignedTrust.Envelope))]
internal sealed partial class TrustJson : JsonSerializerContext;
