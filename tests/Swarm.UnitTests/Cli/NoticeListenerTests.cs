using System.Net.Sockets;
using Swarm.Cli;
using Swarm.Cli.Campaign;
using Swarm.Sdk.Authoring;
using Xunit;

namespace Swarm.UnitTests.Cli;

public sealed class NoticeListenerTests : IDisposable
{
    private static readonly byte[] s_notice =
    [
        .. System.Text.Json.JsonSerializer.SerializeToUtf8Bytes(
            new CampaignNotice("id", "name", "", 0), LaunchJson.Default.CampaignNotice),
        (byte)'\n',
    ];

    private readonly string _path = SocketFolder.CreateFor("pipe");

    public void Dispose() => SocketFolder.Remove(_path);

    [Fact]
    public Task A_notice_that_arrives_together_with_the_exit_is_read() => Task.Run(async () =>
    {
        using NoticeListener listener = new(_path);
        for (int i = 0; i < 2000; i++)
        {
            TaskCompletionSource exit = new();
            Task<(CampaignNotice Notice, byte[] Campaign)?> next = listener.NextAsync(exit.Task, default);
            Send(s_notice).Dispose();
            exit.SetResult();

            Assert.Equal("id", (await next)?.Notice.Id);
        }

        Assert.Null(await listener.NextAsync(Task.CompletedTask, default));
    });

    [Fact]
    public async Task A_notice_that_was_being_read_at_an_interrupt_goes_to_the_next_call()
    {
        using NoticeListener listener = new(_path);
        using CancellationTokenSource interrupt = new();
        using Socket program = Send(s_notice[..5]);
        Task interrupted = listener.NextAsync(new TaskCompletionSource().Task, interrupt.Token);
        await interrupt.CancelAsync();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => interrupted);

        await program.SendAsync(s_notice.AsMemory(5));

        Assert.Equal("id", (await listener.NextAsync(Task.CompletedTask, default))?.Notice.Id);
    }

    private Socket Send(byte[] bytes)
    {
        Socket program = new(AddressFamily.Unix, SocketType.Stream, ProtocolType.Unspecified);
        program.Connect(new UnixDomainSocketEndPoint(_path));
        program.Send(bytes);
        return program;
    }
}
