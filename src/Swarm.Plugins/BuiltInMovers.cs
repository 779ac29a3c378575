using Swarm.Plugins.Movers;

namespace Swarm.Plugins;

/// <summary>The movers that every agent has.</summary>
public static class BuiltInMovers
{
    /// <summary>
    /// One of each: <c>http</c>, <c>rsync</c>, <c>rsync-ssh</c>, <c>sftp</c>, <c>globus</c>, <c>s3</c> and <c>ftp</c>.
    /// </summary>
    public static IReadOnlyList<IDataMover> All(MoverOptions options, MoverTools tools)
    {
        SshLogin login = new(options.Ssh, tools.StallTimeout);
        HttpTransport transport = new(options.Http);
        return
        [
            new HttpMover(options.Http, transport, new HttpBackoff(tools.Time), tools),
            new RsyncMover(new DaemonRoute(options.RsyncPasswordFile), tools),
            new RsyncMover(new SshRoute(login), tools),
            new SftpMover(login, tools),
            new GlobusMover(options.Globus, transport, tools),
            new S3Mover(options.S3, transport, new S3Uploads(), tools),
            new FtpMover(tools),
        ];
    }
}
