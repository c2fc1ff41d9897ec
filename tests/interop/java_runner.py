"""Starts Java programs with Kafka's jars."""
import contextlib
import os
import subprocess
import sys

TIMEOUT_SECONDS = 240


class Java:
    def __init__(self, folder, bootstrap):
        self.folder, self.bootstrap = folder, bootstrap
        self.classpath = os.pathsep.join(map(os.path.abspath, os.environ["KAFKA_CLASSPATH"].split(os.pathsep)))

    def has(self, name):
        path = self.classpath
        return subprocess.run(["javap", "-cp", path, name], capture_output=True, check=False).returncode == 0

    def command(self, *arguments):
        options = ["-XX:TieredStopAtLevel=1", "-Xmx512m", f"-Djava.io.tmpdir={self.folder}"]
        return ["java", *options, "-cp", self.classpath, *map(str, arguments)]

    def run(self, *arguments, text=""):
        """Returns the standard output. Ends the script if the program fails."""
        result = subprocess.run(self.command(*arguments), input=text, capture_output=True, text=True, cwd=self.folder,
                                timeout=TIMEOUT_SECONDS, check=False)
        if result.returncode:
            sys.exit(f"FAILED: {' '.join(map(str, arguments))}\n{result.stdout[-2000:]}\n{result.stderr[-3000:]}")
        return result.stdout

    def tool(self, name, options, text="", bootstrap=None):
        """Runs one of Kafka's tools. `name` is a class of kafka-tools, or a full name."""
        main = name if name.startswith("kafka.") else f"org.apache.kafka.tools.{name}"
        return self.run(main, "--bootstrap-server", bootstrap or self.bootstrap, *options.split(), text=text)

    def file(self, name, text):
        (self.folder / name).write_text(text)
        return self.folder / name

    @contextlib.contextmanager
    def service(self, main, settings):
        """Runs a server with a properties file. If the block fails, the end of the server's log is printed."""
        properties = self.file("service.properties", "".join(f"{key}={value}\n" for key, value in settings.items()))
        log = self.folder / "service.log"
        with log.open("w") as output:
            process = subprocess.Popen(self.command(main, properties), stdout=output, stderr=output, cwd=self.folder)
        try:
            yield
        except BaseException:
            print(log.read_text()[-4000:])
            raise
        finally:
            process.kill()
            process.wait()
