using System.Net;
using System.Net.Sockets;
using Microsoft.AspNetCore.Connections.Features;
using Microsoft.AspNetCore.Http;
using Swarm.Core.Messages;

namespace Swarm.Agent.Rpc;

/// <summary>Reads caller information from an HTTP context.</summary>
internal static class RpcCaller
{
    /// <summary>Whether the call came over the agent's own Unix socket.</summary>
    internal static bool IsLocal(this HttpContext call) =>
        call.Connection.RemoteIpAddress is null && call.Program() is null;

    /// <summary>The attempt whose socket of <see cref="ProgramChannels"/> the call came over; else null.</summary>
    internal static RunOrder? Program(this HttpContext call) =>
        call.ConnectionItems().TryGetValue(typeof(RunOrder), out object? order) ? order as RunOrder : null;

    /// <summary>
    /// The caller's address for logs: <c>ipv4:host:port</c>, <c>ipv6:[host]:port</c> or <c>unix:</c>.
    /// </summary>
    internal static string CallerAddress(this HttpContext call) => call.Connection.RemoteIpAddress switch
    {
        null => "unix:",
        { IsIPv4MappedToIPv6: true } mapped => $"ipv4:{mapped.MapToIPv4()}:{call.Connection.RemotePort}",
        { AddressFamily: AddressFamily.InterNetwork } v4 => $"ipv4:{v4}:{call.Connection.RemotePort}",
        IPAddress v6 => $"ipv6:[{v6}]:{call.Connection.RemotePort}",
    };

    /// <summary>The method that was called: <c>/package.Service/Method</c>.</summary>
    internal static string MethodPath(this HttpContext call) => call.Request.Path.Value ?? "";

    /// <summary>What connection middleware has stored; shared by all calls on the connection.</summary>
    internal static IDictionary<object, object?> ConnectionItems(this HttpContext call) =>
        call.Features.Get<IConnectionItemsFeature>()?.Items ?? new Dictionary<object, object?>();

    /// <summary>
    /// The last value of a binary metadata entry; null if there is none or it is not base64. The library's
    /// <c>RequestHeaders</c> would throw for any malformed entry.
    /// </summary>
    internal static byte[]? BinaryMetadata(this HttpContext call, string name)
    {
        if (call.Request.Headers.GetCommaSeparatedValues(name) is not [.., string last])
        {
            return null;
        }

        // Senders may omit the padding, which .NET requires.
        string text = last.TrimEnd('=');
        text = text.PadRight((text.Length + 3) / 4 * 4, '=');
        byte[] bytes = new byte[text.Length / 4 * 3];
        return Convert.TryFromBase64String(text, bytes, out int count) ? bytes[..count] : null;
    }
}
