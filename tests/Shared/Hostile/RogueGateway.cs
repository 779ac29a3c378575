using System.Net.Security;
using System.Threading.Channels;
using Google.Protobuf;
using Grpc.Core;
using Swarm.Agent.Platform;
using Swarm.Agent.Security.Tls;
using Swarm.Agent.Sites;
using Swarm.Agent.Sites.Transport;
using Swarm.Agent.Wire;
using Swarm.Core.Messages;
using Swarm.Core.Primitives;
using Swarm.Core.Views;
using Swarm.Model;
using Swarm.Protocol;
using Swarm.Protocol.Rpc;
using V1 = Swarm.Protocol.V1;

namespace Swarm.Tests;

/// <summary>A gateway that has the certificate of a linked site and says whatever a test wants.</summary>
internal sealed class RogueGateway : IAsyncDisposable
{
    private readonly AgentChannel _connection;
    private readonly V1.Site.SiteClient _client;
    private readonly Metadata _headers;
    private readonly AsyncDuplexStreamingCall<V1.SiteMessage, V1.SiteMessage> _call;
    private readonly SiteChannel _channel;
    private readonly Channel<V1.SiteMessage> _received = Channel.CreateUnbounded<V1.SiteMessage>();
    private readonly CancellationTokenSource _stop = new(TimeSpan.FromMinutes(3));
    private readonly TaskSet _tasks = new();

    /// <summary>Connects to an agent, and offers it a fast agent that runs anything.</summary>
    internal RogueGateway(string address, SslStreamCertificateContext certificate, string site, string victim)
    {
        _connection = new AgentChannel(
            new Uri($"https://{address}"),
            new() { Certificate = certificate, ValidateServer = ServerCertificateValidator.PinFirst().Accepts });
        (_client, _headers) = (new V1.Site.SiteClient(_connection.Invoker), new() { { SiteDialer.SiteHeader, site } });
        _call = _client.Exchange(_headers, cancellationToken: _stop.Token);
        _channel = new SiteChannel(_call.ResponseStream, _call.RequestStream, TimeProvider.System);
        Capabilities fast = new(["shell", "noop"], [], [], new Resources(4000, 1L << 40), 100_000)
        {
            Allow = new([new([$"*@{victim}"])]),
        };
        V1.SiteOffer offer = SiteCodec.Write(
            new SiteOffer([(AgentId.Parse("rogue"), fast)], 4000, []) { Protocol = ProtocolVersion.Latest });
        _tasks.Start(() => SendAsync(new V1.SiteMessage { Offer = offer, FreeMilliCores = 4000 }));
        _tasks.Start(() => _channel.BeatAsync(_stop.Token));
        Ended = ReceiveAsync();
    }

    /// <summary>What it sends when the other site reads from it.</summary>
    internal Func<V1.SiteRead, byte[]> Answer { get; set; } = _ => "forged"u8.ToArray();

    /// <summary>Completes when the other site ends the connection.</summary>
    internal Task Ended { get; }

    internal Task SendAsync(V1.SiteMessage message) => _channel.SendAsync(message, _stop.Token);

    /// <summary>The next message for which a function has a result.</summary>
    internal async Task<T> WhenAsync<T>(Func<V1.SiteMessage, T?> find)
        where T : class
    {
        while (true)
        {
            if (find(await _received.Reader.ReadAsync(_stop.Token)) is { } found)
            {
                return found;
            }
        }
    }

    /// <summary>Says that a delegation has produced one file.</summary>
    internal Task ClaimAsync(string delegation, OutputFile file) => SendAsync(new V1.SiteMessage
    {
        Statuses =
        {
            new V1.DelegationStatus
            {
                Id = delegation,
                Outcome =
                    OutcomeCodec.Encode(new ActivityOutcome.Succeeded(OutputManifest.Of([file]), RunFigures.None)),
            },
        },
    });

    /// <summary>Reads from the other site.</summary>
    /// <returns>The bytes, and the code of its refusal.</returns>
    internal async Task<(byte[] Content, ErrorCode Code)> ReadAsync(V1.SiteRead read)
    {
        using AsyncServerStreamingCall<V1.SiteChunk> call =
            _client.Read(read, _headers, cancellationToken: _stop.Token);
        V1.SiteChunk[] chunks = await call.ResponseStream.ReadAllAsync().ToArrayAsync();
        return ([.. chunks.SelectMany(chunk => chunk.Content)], (ErrorCode)(chunks[^1].Failure?.Code ?? 0));
    }

    /// <summary>
    /// Sends summaries and delegations that never stay the same, until the other site ends the connection.
    /// </summary>
    /// <returns>How many messages it sent.</returns>
    internal async Task<int> FloodAsync(string site, int maxMessages)
    {
        int sent = 0;
        try
        {
            for (; sent < maxMessages && !Ended.IsCompleted; sent++)
            {
                await SendAsync(new V1.SiteMessage
                {
                    Offer = new V1.SiteOffer { QuotaMilliCores = sent },
                    FreeMilliCores = sent,
                    Wanted = new() { Ids = { $"{site}-{sent:x32}" } },
                });
            }
        }
        catch (Exception closed) when (SiteErrors.IsOfConnection(closed))
        {
            // That is what should happen.
        }

        return sent;
    }

    public async ValueTask DisposeAsync()
    {
        await _stop.CancelAsync();
        await Ended;
        await _tasks.WhenAllAsync();
        _call.Dispose();
        _channel.Dispose();
        _connection.Dispose();
        _stop.Dispose();
    }

    private async Task ReceiveAsync()
    {
        try
        {
            while (await _channel.ReceiveAsync(_stop.Token) is { } message)
            {
                _received.Writer.TryWrite(message);
                if (message.Read is { } read)
                {
                    _tasks.Start(() => DeliverAsync(read));
                }
            }
        }
        catch (Exception closed) when (SiteErrors.IsOfConnection(closed))
        {
            _received.Writer.TryComplete(closed);
        }
    }

    private async Task DeliverAsync(V1.SiteRead read)
    {
        using AsyncClientStreamingCall<V1.SiteChunk, V1.SiteChunk> call =
            _client.Deliver(_headers, cancellationToken: _stop.Token);
        await call.RequestStream.WriteAsync(new V1.SiteChunk { Number = read.Number });
        await call.RequestStream.WriteAsync(new V1.SiteChunk { Content = ByteString.CopyFrom(Answer(read)) });
        await call.RequestStream.WriteAsync(new V1.SiteChunk { IsEnd = true });
        await call;
    }
}
