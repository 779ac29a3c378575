using Swarm.Core.Messages;
using Swarm.Model;
using Swarm.Plugins;

namespace Swarm.IntegrationTests.Movers;

/// <summary>Shorthands for tests that call a mover directly.</summary>
internal static class Moves
{
    internal static DataRef.Uri Place(string reference) => reference.StartsWith("ftp://", StringComparison.Ordinal)
        ? new("ftp", reference[6..]) : (DataRef.Uri)DataRef.Parse(reference);

    internal static IDataMover Mover(string name, MoverOptions options, TimeProvider time) =>
        BuiltInMovers.All(options, new MoverTools(null!, SkippingTime.Stall, time)).Single(one => one.Name == name);

    internal static MoveRequest Of(string reference, string localPath, params RemoteFile[] files) => new()
    {
        Remote = Place(reference),
        Files = files.Length > 0 ? files : [new RemoteFile("", -1)],
        LocalPath = localPath,
        Moved = _ => { },
    };

    internal static async Task<IReadOnlyList<RemoteFile>> ListAsync(this IDataMover mover, string reference) =>
        await mover.ListAsync(Place(reference), CancellationToken.None);

    internal static Task FetchAsync(this IDataMover mover, MoveRequest move) =>
        mover.FetchAsync(move, CancellationToken.None).AsTask();

    internal static Task SendAsync(this IDataMover mover, MoveRequest move) =>
        mover.SendAsync(move, CancellationToken.None).AsTask();

    internal static RunOrder By(this RunOrder order, string user) => order with { Owner = new(user, []) };

    internal static string Private(string path)
    {
        File.SetUnixFileMode(path, UnixFileMode.UserRead | UnixFileMode.UserWrite);
        return path;
    }
}
