using System.Buffers;
using System.Text;
using Microsoft.Extensions.Primitives;
using Official = NATS.Client.Core;

namespace Swarm.Nats.Adapters;

/// <summary>Converts headers and exceptions between this API and the official one.</summary>
internal static class Conversions
{
    private static readonly Official.NatsHeaderParser s_parser = new(Encoding.UTF8, caseSensitiveHeaders: true);

    internal static Official.NatsHeaders? ToOfficial(NatsHeaders? headers)
    {
        if (headers is null)
        {
            return null;
        }

        var converted = new Official.NatsHeaders(true);
        foreach ((string name, string value) in headers)
        {
            converted[name] = converted.TryGetValue(name, out StringValues before)
                ? StringValues.Concat(before, value)
                : value;
        }

        return converted;
    }

    internal static NatsHeaders ToHeaders(Official.NatsHeaders headers)
    {
        var converted = new NatsHeaders(headers.Code, headers.MessageText);
        foreach ((string name, StringValues values) in headers)
        {
            foreach (string? value in values)
            {
                converted.AddReceived(name, value ?? "");
            }
        }

        return converted;
    }

    /// <summary>
    /// Parses a header block up to its first malformed line, since servers forward whatever a publisher sent.
    /// </summary>
    internal static NatsHeaders ToHeaders(ReadOnlySequence<byte> block)
    {
        var headers = new Official.NatsHeaders(true);
        try
        {
            s_parser.ParseHeaders(new SequenceReader<byte>(block), headers);
        }
        catch (Official.NatsException)
        {
            // The lines before the malformed one are kept.
        }

        return ToHeaders(headers);
    }

    /// <summary>The size of headers on the wire: a version line, one line for each value, and an empty line.</summary>
    internal static int SizeOf(NatsHeaders? headers) =>
        headers is null ? 0 : 12 + headers.Sum(field => field.Key.Length + Encoding.UTF8.GetByteCount(field.Value) + 4);

    /// <summary>Why a first attempt to connect failed.</summary>
    internal static NatsException ToConnectError(Official.NatsException error, NatsUri uri, string? logged) =>
        error.InnerException switch
        {
            Official.NatsServerException refused => new NatsServerException(refused.Error),
            Official.NatsProtocolViolationException =>
                new NatsProtocolException($"the server at {uri} is not a NATS server", error),
            null => new NatsException($"the broker at {uri} cannot be reached: {logged ?? error.Message}", error),
            _ => new NatsException($"the broker at {uri} cannot be reached: {error.GetBaseException().Message}", error),
        };
}
