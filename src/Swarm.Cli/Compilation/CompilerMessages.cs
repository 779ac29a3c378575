namespace Swarm.Cli.Compilation;

/// <summary>Encodes what a command and the compiler's process send each other.</summary>
/// <remarks>Both ends are of one build. They use no JSON, whose code would have to be compiled first.</remarks>
internal static class CompilerMessages
{
    /// <summary>Sends the sources, and the cache folder in which the compiler may stay resident.</summary>
    internal static async Task SendRequestAsync(
        Stream to, IReadOnlyList<CSharpSource> sources, string? cacheFolder, CancellationToken cancellationToken)
    {
        using MemoryStream bytes = new();
        using BinaryWriter request = new(bytes);
        request.Write(cacheFolder ?? "");
        request.Write(sources.Count);
        foreach (CSharpSource source in sources)
        {
            request.Write(source.Path);
            Write(request, source.Content);
        }

        await to.WriteAsync(bytes.ToArray(), cancellationToken);
    }

    /// <exception cref="IOException">The request is incomplete.</exception>
    internal static (CSharpSource[] Sources, string? CacheFolder) ReadRequest(Stream from)
    {
        BinaryReader request = new(from);
        string folder = request.ReadString();
        CSharpSource[] sources = new CSharpSource[request.ReadInt32()];
        for (int i = 0; i < sources.Length; i++)
        {
            sources[i] = new CSharpSource(request.ReadString(), ReadBytes(request));
        }

        return (sources, folder.Length > 0 ? folder : null);
    }

    internal static void SendReply(Stream to, CompilerOutput output)
    {
        using MemoryStream bytes = new();
        using BinaryWriter reply = new(bytes);
        Write(reply, output.Image ?? []);
        reply.Write(output.SdkReason ?? "");
        reply.Write(output.Messages.Count);
        foreach (string message in output.Messages)
        {
            reply.Write(message);
        }

        Write(new BinaryWriter(to), bytes.ToArray());
    }

    /// <exception cref="IOException">The reply is incomplete.</exception>
    internal static async Task<CompilerOutput> ReadReplyAsync(Stream from, CancellationToken cancellationToken)
    {
        byte[] length = new byte[sizeof(int)];
        await from.ReadExactlyAsync(length, cancellationToken);
        byte[] bytes = new byte[BitConverter.ToInt32(length)];
        await from.ReadExactlyAsync(bytes, cancellationToken);
        using BinaryReader reply = new(new MemoryStream(bytes));
        byte[] image = ReadBytes(reply);
        string reason = reply.ReadString();
        string[] messages = [.. Enumerable.Range(0, reply.ReadInt32()).Select(_ => reply.ReadString())];
        return new CompilerOutput(image.Length > 0 ? image : null, messages, reason.Length > 0 ? reason : null);
    }

    private static void Write(BinaryWriter to, byte[] bytes)
    {
        to.Write(bytes.Length);
        to.Write(bytes);
    }

    private static byte[] ReadBytes(BinaryReader from)
    {
        byte[] bytes = new byte[from.ReadInt32()];
        from.BaseStream.ReadExactly(bytes);
        return bytes;
    }
}
