using Swarm.Model;
using Swarm.Plugins.Movers;

namespace Swarm.Plugins;

/// <summary>Builds an agent's movers: the site's own, the built-in ones, and those of commands.</summary>
public static class OfferedMovers
{
    /// <summary>
    /// Creates one of each, as a <see cref="GuardedMover"/>. A program that does not describe itself is listed with the
    /// reason and never used. A site's own mover for <c>s3://</c> or <c>ftp://</c> replaces the built-in one.
    /// </summary>
    /// <exception cref="SwarmException">A configured assembly contains no usable mover.</exception>
    public static async ValueTask<IReadOnlyList<IDataMover>> OfAsync(
        MoverOptions options, MoverTools tools, CancellationToken cancellationToken)
    {
        IDataMover[] loaded =
        [
            .. options.Programs.Where(PluginFile.IsAssembly).SelectMany(PluginFile.LoadAssembly<IDataMover>)
                .Select(Guard),
        ];
        IDataMover[] programs =
        [
            .. options.Programs.Where(path => !PluginFile.IsAssembly(path))
                .Select(path => Guard(new ProgramMover(path, tools))),
        ];
        foreach (IDataMover program in programs)
        {
            await program.ReportAsync(cancellationToken);
        }

        IDataMover[] own = [.. loaded, .. programs];
        return
        [
            .. own,
            .. BuiltInMovers.All(options, tools).Where(one => !IsReplaced(one)).Select(Guard),
            .. CommandSetup.MoversOf(options, own.SelectMany(mover => mover.Schemes), tools).Select(Guard),
        ];

        bool IsReplaced(IDataMover builtIn) => builtIn is S3Mover or FtpMover
            && own.Any(mover => mover.Name == builtIn.Name || mover.Schemes.Contains(builtIn.Name));

        IDataMover Guard(IDataMover mover) => GuardedMover.Of(mover, tools.Time);
    }
}
